import Administration
internal import ArgumentParser
import Bytes
import ClusterMetadata
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import ServiceMessages
import Syscalls
import UserInput

/// `strom mirror reuse`.
struct MirrorReuse: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "reuse",
        abstract: "Make the old primary the standby after a failover.",
        discussion: """
            Give it the options of the mirror that is to run afterwards: --from names the
            new primary, and --bootstrap the old one. The old primary is closed first.
            Each of its topics that provably has no other records than the new primary
            becomes a copy, without being copied again.

            Of every other topic, it exports the committed records that the failover has
            lost. `strom produce TOPIC --json` writes such a file again. The old primary
            stays closed until you add --delete-differing, which deletes these topics so
            that the mirror copies them anew. If the command is killed, run it again.

            EXAMPLES
              strom mirror reuse --from west:9092 -b east:9092 --dry-run
              strom mirror reuse --from west:9092 -b east:9092 --export lost
              strom mirror reuse --from west:9092 -b east:9092 --delete-differing
            """)

    @OptionGroup var mirror: MirrorOptions

    @Option(help: ArgumentHelp("Where the exported records go.", valueName: "directory"))
    var export: String = "."

    @Flag(help: "Delete the topics that differ from the old primary, after their export.")
    var deleteDiffering: Bool = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    /// A topic that cannot become a copy as it is.
    private typealias Differing = (verdict: ForkComparison.Verdict, count: Int, path: String?)

    func run() throws {
        if !dryRun.isOn { try options.announceCluster() }
        let access: ClusterAccess = try mirror.source(
            timeoutMs: Int32(options.timeout.milliseconds))
        let (new, old): (SwitchedCluster, SwitchedCluster) = try SwitchedCluster.pair(
            (try access.connected(), "the new primary"), (try options.client(), "the old primary"))
        let closure: ClusterClosure? = try old.closure()
        guard closure?.phase != .standby else {
            try old.checkHasOnlyCopies(mirror)
            return try report("unchanged", [], [])
        }
        let originals: StandbyState = try StandbyState(new.client)
        let forks: [String: SwitchedCluster.Fork] = try new.forks(of: try old.topics())
        if closure?.phase != .replaced { try checkFailover(from: old, to: originals, forks) }
        var random: SystemRandomNumberGenerator = SystemRandomNumberGenerator()
        let id: Uuid = closure?.id ?? .random(using: &random)
        try old.take(.replace, id, onlyValidating: dryRun.isOn)
        try dryRun.perform { try settle(old, closure: id) }
        let present: StandbyState = try StandbyState(old.client)
        let names: [String] = present.topics.keys.filter(mirror.includes).sorted()
        let verdicts: [ForkComparison.Verdict] = try ForkComparison(
            old: old.client, new: new.client, originals: originals.topics, forks: forks
        ).verdicts(on: names.filter { present.copies[$0] == nil }.compactMap { present.topics[$0] })
        let exporter: ForkExport = ForkExport(
            client: old.client, timeoutMs: options.timeout.milliseconds,
            folder: dryRun.isOn ? nil : "\(export)/failover-\(id)")
        let differing: [Differing] = try verdicts.filter { $0.difference != nil }.map {
            // The rows of a merged table come from the changes in its input.
            let (count, path) = $0.topic.isMerged ? (0, nil) : try exporter.export($0)
            return ($0, count, path)
        }
        let kept: [String] = Set(names).subtracting(differing.map(\.verdict.name)).sorted()
        guard !dryRun.isOn else { return try report("planned", kept, differing) }
        try old.follow(
            verdicts.filter { $0.difference == nil }.compactMap { originals.topics[$0.name] },
            closure: id)
        guard differing.isEmpty || deleteDiffering else {
            try report("closed", kept, differing)
            throw Failure(
                "the old primary stays closed, because it differs in \(Count.of(differing.count, "topic"))",
                advice:
                    "Add --delete-differing to have them copied anew, or leave them out with --exclude."
            )
        }
        for topic in differing.map(\.verdict.topic) where !topic.isMergeInput {
            try old.client.deleteTopic(topic.name ?? "", id: topic.topicId)
        }
        try ReusedGroups(old: old.client, new: new.client, topics: Set(kept)).setBack(
            timeoutMs: options.timeout.milliseconds)
        try old.standBy(for: new.client, closure: id)
        try report("reused", kept, differing)
    }

    /// Throws unless the cluster of `--from` has taken over from the other one, and not the other way round.
    private func checkFailover(
        from old: SwitchedCluster, to new: StandbyState, _ forks: [String: SwitchedCluster.Fork]
    ) throws {
        let earlier: Int64 = try old.forks(of: new.topics).values.map(\.timeMs).max() ?? .min
        guard forks.values.contains(where: { $0.timeMs > earlier && new.copies[$0.name] == nil })
        else {
            throw Failure(
                "the cluster of --from knows of no failover from that of --bootstrap",
                advice: "--from names the new primary, and --bootstrap the old one. "
                    + "A failover before `strom cluster upgrade` is not remembered.")
        }
        try mirror.checkOriginals(in: new, "the cluster of --from")
        if let name = try old.topics().keys.filter({ mirror.includes($0) && new.copies[$0] != nil })
            .min()
        {
            throw Failure(
                "topic \(name) is still a copy in the cluster of --from",
                advice: "Open it there with strom mirror finish, or add --exclude \(name).")
        }
    }

    /// Waits until no log of the closed cluster can change, and aborts the transactions that their producers cannot end.
    private func settle(_ old: SwitchedCluster, closure id: Uuid) throws {
        let wait: Wait = Wait(limitMs: options.timeout.milliseconds, tell: old.client.whileWaiting)
        var aborted: Set<String> = []
        while true {
            let found: SwitchedCluster.Obstacles = try old.obstacles(to: id, in: .replaced)
            if found.isKnown, found.partitions.isEmpty { return }
            for open in found.transactions
            where !open.isPrepared && aborted.insert(open.id).inserted {
                try old.client.fence(transactionalID: open.id)
            }
            try wait.pause(
                for: found.words,
                advice: found.transactions.isEmpty
                    ? "Each partition needs a leader. Then run this command again."
                    : "`strom txn list` shows it. Commit or abort it, and run this command again.",
                atMostMs: 50)
        }
    }

    private func report(_ state: String, _ kept: [String], _ differing: [Differing]) throws {
        guard !options.json else {
            let topics: [JSON] = differing.map { verdict, count, path in
                .object([
                    ("topic", .string(verdict.name)), ("reason", .string(verdict.difference ?? "")),
                    ("records", JSON(count)), ("file", path.map(JSON.string) ?? .null),
                ])
            }
            return try Output.print(
                .object([
                    ("state", .string(state)), ("copies", JSON(names: kept)),
                    ("differing", .array(topics)),
                ]))
        }
        var lines: [String] = kept.map { "\($0): \(dryRun.words("kept")) as a copy" }
        for (verdict, count, path) in differing {
            let exported: String =
                count == 0 && path == nil
                ? "nothing to export"
                : "\(Count.of(count, "record")) \(dryRun.words("exported"))"
                    + (path.map { " to \($0)" } ?? "")
            lines.append(
                "\(verdict.name): \(verdict.difference ?? ""); \(exported)"
                    + (deleteDiffering ? "; \(dryRun.words("deleted"))" : ""))
        }
        if state == "reused" || state == "unchanged" {
            lines.append(
                "the old primary is the standby; run the mirror: "
                    + mirror.command(
                        from: mirror.from, file: mirror.fromConfigWord, target: options.repeated))
        }
        try Output.print(lines)
    }
}
