import Administration
import Commands
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Mirroring
import Syscalls

/// The checks before copies are opened: no record, position of a group, setting or protection may be missing.
///
/// They change nothing. `--strict` and `--accept-gaps` decide which gaps they throw for.
struct MirrorReadiness {
    private let mirror: MirrorOptions
    private let target: KafkaClient
    private let comparison: MirrorComparison?
    private let isForced: Bool
    /// The settings that each topic is to get when it is opened.
    private(set) var settings: [String: [(key: String, value: String?)]] = [:]
    /// What the stored checkpoints say about the copies.
    let losses: FailoverLosses
    /// The permissions that the other cluster has taken away, and that would hold again.
    private var revoked: [String] = []
    private var protections: [String] = []
    private var offsets: MirrorGaps = MirrorGaps()
    private var queues: MirrorGaps = MirrorGaps()
    private var records: [String] = []
    private var torn: [String] = []
    private let hasClosed: Bool

    private static let copying: String = "`strom mirror --until-caught-up` with the same options"

    /// Compares the copies with their originals; `source` is nil if the other cluster does not answer.
    ///
    /// While the other cluster `isMoving`, as before a switch, records and positions are not compared.
    init(
        of copies: [MirrorOpener.Copy], _ mirror: MirrorOptions, source: KafkaClient?,
        target: KafkaClient, isForced: Bool, isMoving: Bool = false
    ) throws {
        self.mirror = mirror
        self.target = target
        self.isForced = isForced
        comparison = source.map { MirrorComparison(source: $0, target: target) }
        // The topics that an interrupted run has opened may have new records and offsets.
        let closed = copies.filter(\.mark.isClosed)
        let names = closed.map(\.name)
        hasClosed = !closed.isEmpty
        let standby: StandbyState = try StandbyState(target)
        losses = FailoverLosses(opening: names, mirror, standby)
        if let source, !isForced, !closed.isEmpty {
            try checkTopics(names, source, standby)
            if !isMoving { try check(closed.flatMap(\.partitions), source, target) }
        }
        let standing: MirrorComparison? = isMoving ? nil : comparison
        records = isForced ? [] : try standing?.records(of: copies) ?? []
        records += MirrorSide.gaps(or: "the first records are not compared") {
            [comparison] () throws(ClientError) in
            try comparison?.lackingFirstRecords(in: closed.flatMap(\.partitions), trustsSizes: true)
                .map {
                    "the copy of \($0) has deleted records that its original still has; delete the copy to have it copied anew"
                } ?? []
        }
        if let source, !isMoving {
            records += MirroredDeletions.follow(names, from: source, to: target, onlyCompares: true)
        }
        let validation: MirroredValidation = MirroredValidation(
            of: names, source: source, target: target, standby, isForced: isForced)
        settings = validation.settings
        offsets = standing?.offsets(in: closed.flatMap(\.partitions)) ?? MirrorGaps()
        let compared: (others: [String], revoked: [String]?)? = source.map {
            MirroredProtections(source: $0, target: target).gaps(of: copies.map(\.name), standby)
        }
        protections =
            compared?.others ?? [
                "the old cluster does not answer, so its latest changes of ACLs, quotas and settings are not compared"
            ] + losses.gaps(.risks, .settings)
        // Another cluster may answer at the address by now.
        let answered: String? = compared?.revoked == nil ? nil : try? source?.clusterID()
        revoked =
            (compared?.revoked ?? [])
            + losses.sources.filter { $0 != answered }.sorted().flatMap {
                MirroredProtections.revoked(by: $0, in: target, standby)
            }
        if isForced, let refusal = standby.refusal {
            revoked.append("revoked permissions are not looked for: \(refusal.message)")
        }
        protections += validation.gaps
        protections += comparison?.settings(of: names, standby) ?? []
        queues = standing?.queues(of: names) ?? MirrorGaps()
        if source == nil {
            offsets.losses = losses.gaps(.offsets)
            queues.losses = losses.gaps(.queues)
        }
        let hidden: [String] = MirrorSide.gaps(or: "hidden topics are not looked for") {
            () throws(ClientError) in
            guard let source else { return [] }
            return try mirror.hiddenTopics(in: source)
        }
        let ofClosed: [String] =
            closed.isEmpty
            ? [] : (isForced ? [] : revoked) + protections + offsets.losses + queues.losses + hidden
        try mirror.check(gaps: records + ofClosed, refused: !isForced)
        try target.requireClusterVersion()
        for warning in hidden + offsets.doubts { Notice.print(warning) }
    }

    /// The last check, of the transactional producers of the copies, whose open transactions are about to be aborted.
    mutating func confirm(_ producers: [ActiveProducer]) throws {
        if isForced {
            torn = TornTransactions(target: target, producers: producers).find()
        } else {
            let open = producers.filter { $0.transactionStart != nil }
            records += try comparison?.transactions(of: open) ?? []
        }
        try mirror.check(gaps: records, refused: !isForced)
    }

    /// Refuses a failover that would give a revoked permission back, unless --accept-gaps is given.
    func checkPermissions() throws(Failure) {
        if hasClosed { try mirror.check(gaps: revoked, refused: true) }
    }

    /// Refuses a switch after which a record would be missing, or a group would stand elsewhere; no option accepts that.
    func checkNothingIsLost() throws(Failure) {
        let lost: [String] = records + offsets.losses + queues.losses
        guard lost.isEmpty else { throw Failure(lost.joined(separator: "; ")) }
        guard let ahead = (offsets.doubts + queues.doubts).first else { return }
        throw Failure(
            "\(ahead), so it would skip records after a switch",
            advice:
                "Delete the group in the standby with `strom group delete`; the mirror then copies it anew."
        )
    }

    /// What the copies lack, under the keys of `finish --json`.
    var gaps: [(key: String, sentences: [String])] {
        let late: [String] =
            isForced ? [losses.sentence(at: .now())].compactMap { $0 } + losses.records : []
        return [
            ("missingProtections", revoked + protections),
            ("missingInShareGroups", queues.losses + queues.doubts),
            ("missingOffsets", offsets.losses), ("missingRecords", late + records),
            ("tornTransactions", torn),
        ]
    }

    /// Refuses if the other cluster has topics or partitions without a copy, or lacks the original of one.
    private func checkTopics(_ copies: [String], _ source: KafkaClient, _ standby: StandbyState)
        throws
    {
        let present = standby.topics
        let originals = try source.topicsByName()
        if let name = mirror.topics.first(where: { originals[$0] == nil && mirror.includes($0) }) {
            try MirrorSide.old.checkMissing(name, in: source)
            throw Failure(
                "the other cluster has no topic \(name)",
                advice: "Check the name. `finish --force` opens a copy whose original is gone.")
        }
        if let name = copies.first(where: { originals[$0] == nil }) {
            try MirrorSide.old.checkMissing(name, in: source)
            throw Failure(
                "the other cluster has no topic \(name)",
                advice: "If it is copied from a third cluster, add --exclude \(name). "
                    + "If its original is gone, name only it in `finish --force`.")
        }
        for (name, topic) in originals.sorted(by: { $0.key < $1.key })
        where !topic.isInternal && mirror.includes(name) {
            guard let copy = present[name] else {
                try MirrorSide.new.checkMissing(name, in: target)
                throw Failure(
                    "topic \(name) is not copied",
                    advice: "Run \(Self.copying), or leave it out with --exclude \(name).")
            }
            guard let mark = try standby.mark(of: name) else {
                throw Failure(
                    "topic \(name) exists here, and is no copy",
                    advice: "If it was opened before, leave it out with --exclude \(name). "
                        + "Otherwise delete it, and run \(Self.copying).")
            }
            guard mark.isOf(topic.topicId) else {
                throw Failure(
                    "topic \(name) was created again in the other cluster",
                    advice: "Delete the copy, and run \(Self.copying).")
            }
            if let problem = MirroredTopics.rescaling(of: topic, after: copy) {
                throw Failure(problem, advice: "Delete the copy, and run \(Self.copying).")
            }
            guard copy.partitions.count >= topic.partitions.count else {
                throw Failure(
                    "topic \(name) has partitions that are not copied",
                    advice: "Run \(Self.copying).")
            }
        }
    }

    private func check(
        _ partitions: [PartitionName], _ source: KafkaClient, _ target: KafkaClient
    ) throws {
        let ends = try source.offsets(.end, of: partitions)
        let copied = try target.offsets(.end, of: partitions)
        let starts = try source.offsets(.beginning, of: partitions)
        var missing = 0
        var isBehind = false
        for partition in partitions {
            let end = ends[partition]?.offset ?? .zero
            let copy = copied[partition]?.offset ?? .zero
            guard ends[partition] != nil, copy <= end else {
                throw Failure(
                    ends[partition] == nil
                        ? "partition \(partition) has no leader in the other cluster"
                        : "the copy of \(partition) is longer than the original: it ends at \(copy), not \(end)",
                    advice:
                        "Check the topic in both clusters. `finish --force` opens the copy as it is."
                )
            }
            isBehind = isBehind || copy < end
            missing += max(copy, min(starts[partition]?.offset ?? copy, end)).distance(to: end)
        }
        guard !isBehind else {
            let what = missing == 0 ? "the end of a partition" : Count.of(missing, "record")
            throw Failure(
                "\(what) of the other cluster \(missing > 1 ? "are" : "is") not copied",
                advice: "Stop its producers, and run \(Self.copying).")
        }
    }
}
