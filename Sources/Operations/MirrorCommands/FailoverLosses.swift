import KafkaClient
import Mirroring
import Syscalls
import Telemetry
import UserInput

/// What opening copies loses, as far as the stored checkpoints tell; it needs no answer of the other cluster.
struct FailoverLosses {
    /// The cluster has everything that the other one had committed before it, apart from the ``records``.
    private(set) var checkpoint: Timestamp?
    /// A sentence for each topic that the checkpoint does not count for.
    private(set) var records: [String] = []
    /// The ids of the clusters that the copies come from.
    private(set) var sources: Set<String> = []
    private let checkpoints: MirrorCheckpoints
    private var runs: Set<String> = []

    /// `names` are the closed copies that are opened.
    init(opening names: [String], _ options: MirrorOptions, _ standby: StandbyState) {
        checkpoints = MirrorCheckpoints(standby.entries)
        var times: [Timestamp?] = []
        var unknown: [String] = []
        for name in names {
            let entry: MirrorCheckpoints.Topic? = standby.entry(of: name)
            if let entry { sources.insert(entry.source.id) }
            if let entry, !entry.isCopied {
                let kept: String? = entry.time.map { "what was committed before \($0.iso8601)" }
                records.append("\(entry.reason); its copy has \(kept ?? "no checkpoint")")
                continue
            }
            if let entry { runs.insert(entry.run) }
            if entry?.time == nil { unknown.append(name) }
            times.append(entry?.time)
        }
        checkpoint = unknown.isEmpty ? times.compactMap { $0 }.min() : nil
        if !unknown.isEmpty {
            records.append(
                "any record or offset may be missing in the topics that have no checkpoint: "
                    + unknown.joined(separator: ", "))
        }
        records += runs.sorted().flatMap(checkpoints.topics(leftOutBy:))
            .filter { options.includes($0.name) }.map(\.reason)
    }

    /// Says up to when nothing is missing; nil if no copy has a checkpoint that counts.
    func sentence(at now: Timestamp) -> String? {
        checkpoint.map { time in
            let age: LengthOfTime = LengthOfTime(
                seconds: max(0, now.milliseconds(since: time)) / 1000)
            return "what was committed after the checkpoint may be missing; "
                + "the checkpoint is \(time.iso8601), \(age.words) ago"
        }
    }

    /// What the mirrors could not copy when they last compared the clusters.
    func gaps(_ kinds: MirrorCheckpoints.GapKind...) -> [String] {
        var seen: Set<String> = []
        return runs.sorted().flatMap { run in kinds.flatMap { checkpoints.gaps($0, of: run) } }
            .filter { seen.insert($0).inserted }
    }
}
