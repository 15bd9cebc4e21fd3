import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls
import UserInput

/// `strom mirror finish`.
struct MirrorFinish: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "finish",
        abstract: "Open copied topics for producers.",
        discussion: """
            Stop the producers of the other cluster first, and let `strom mirror` copy the
            rest. This command checks that no record, position of a group, setting or
            protection is missing. Then it lets clients write to the topics, and says what
            to change in the clients. With --accept-gaps, only records must be complete.

            It ends when every leader takes writes, and has aborted the transactions that
            were copied while open. If it is interrupted, run it again.

            --force is for a failover. The cluster then skips the schema ids, producer
            ids and leader epochs that the other one may have given. The command lists
            the transactions that it aborts although another partition has their commit.

            EXAMPLES
              strom mirror finish --from kafka:9092
              strom mirror finish --from kafka:9092 orders --force
            """)

    @OptionGroup var mirror: MirrorOptions

    @Flag(help: "Open the topics also if records are missing, or the other cluster is gone.")
    var force = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    private static let copying = "`strom mirror --until-caught-up` with the same options"

    /// How long a forced finish waits for one answer of the other cluster.
    private static let forcedTimeoutMs: Int64 = 3000

    func run() throws {
        let target = try options.client()
        let copies = try copies(target)
        guard !copies.isEmpty else {
            throw Failure(
                "there is no copied topic",
                advice: "Either all are open already, `strom mirror --from` has not run, or the "
                    + "user lacks DESCRIBE on the topics.")
        }
        // The topics that an interrupted run has opened may have new records and offsets.
        let closed = copies.filter(\.mark.isClosed)
        let access = try mirror.source(timeoutMs: Int32(options.timeout.milliseconds))
        let compares = !force && !closed.isEmpty
        let source: KafkaClient? =
            force
            ? try sourceIfAlive() : compares ? try access.connected() : try? access.connected()
        if let source, compares {
            try checkTopics(closed.map(\.name), source, target)
            try check(closed.flatMap(\.partitions), source, target)
        }
        let comparison = source.map { MirrorComparison(source: $0, target: target) }
        var records = force ? [] : try comparison?.records(of: copies) ?? []
        let names = closed.map(\.name)
        let validation = source.map { MirroredValidation(of: names, source: $0, target: target) }
        let offsets = comparison?.offsets(in: closed.flatMap(\.partitions)) ?? MirrorGaps()
        var gaps =
            source.map {
                MirroredProtections(source: $0, target: target).gaps(of: copies.map(\.name))
            } ?? [
                "the old cluster does not answer, so its ACLs, quotas and schema validation are not compared"
            ]
        gaps += validation?.gaps ?? []
        gaps += comparison?.settings(of: names) ?? []
        let queues = comparison?.queues(of: names) ?? MirrorGaps()
        let hidden: [String] = MirrorSide.gaps(or: "hidden topics are not looked for") {
            () throws(ClientError) in
            guard let source else { return [] }
            return try mirror.hiddenTopics(in: source)
        }
        let ofClosed: [String] =
            closed.isEmpty ? [] : gaps + offsets.losses + queues.losses + hidden
        try mirror.check(gaps: records + ofClosed, refused: !force)
        try target.requireClusterVersion()
        for warning in hidden + offsets.doubts { Notice.print(warning) }
        var torn: [String] = []
        let aborted = try MirrorOpener(
            target, timeoutMs: Int64(options.timeout.milliseconds), isForced: force
        ).open(copies, with: validation?.settings ?? [:], onlyChecking: dryRun.isOn) { producers in
            if force {
                torn = TornTransactions(target: target, producers: producers).find()
            } else {
                let open = producers.filter { $0.transactionStart != nil }
                records += try comparison?.transactions(of: open) ?? []
            }
            try mirror.check(gaps: records, refused: !force)
        }
        try report(
            copies.map(\.name), aborted: aborted,
            gaps: [
                ("missingProtections", gaps),
                ("missingInShareGroups", queues.losses + queues.doubts),
                ("missingOffsets", offsets.losses), ("missingRecords", records),
                ("tornTransactions", torn),
            ], users: try? source?.users())
    }

    /// Returns a client of the other cluster that gives up early, since that may be lost; nil if it does not answer.
    private func sourceIfAlive() throws -> KafkaClient? {
        let limitMs: Int64 = Int64(options.timeout.milliseconds)
        let access = try mirror.source(timeoutMs: Int32(min(limitMs, Self.forcedTimeoutMs)))
        let client: KafkaClient? = try? access.connected()
        let deadline: Instant = Instant.now().advanced(byMilliseconds: limitMs)
        client?.isAbandoned = { Instant.now() > deadline }
        return client
    }

    /// The copied topics that are to be opened.
    private func copies(_ target: KafkaClient) throws(ClientError) -> [MirrorOpener.Copy] {
        var found: [MirrorOpener.Copy] = []
        for topic in try target.metadata(of: nil).topics {
            guard let name = topic.name, mirror.includes(name),
                let mark = try MirrorMark(of: name, in: target)
            else { continue }
            let partitions = topic.partitions.map { PartitionName(name, $0.partitionIndex) }
            found.append(MirrorOpener.Copy(name: name, partitions: partitions, mark: mark))
        }
        return found
    }

    /// Refuses if the other cluster has topics or partitions without a copy, or lacks the original of one.
    private func checkTopics(_ copies: [String], _ source: KafkaClient, _ target: KafkaClient)
        throws
    {
        let present = try target.topicsByName()
        let originals = try source.topicsByName()
        if let name = mirror.topics.first(where: { originals[$0] == nil && mirror.includes($0) }) {
            try MirrorSide.old.checkMissing(name, in: source)
            throw Failure(
                "the other cluster has no topic \(name)",
                advice: "Check the name. --force opens a copy whose original is gone.")
        }
        if let name = copies.first(where: { originals[$0] == nil }) {
            try MirrorSide.old.checkMissing(name, in: source)
            throw Failure(
                "the other cluster has no topic \(name)",
                advice: "If it is copied from a third cluster, add --exclude \(name). "
                    + "If its original is gone, name only it, and add --force.")
        }
        for (name, topic) in originals.sorted(by: { $0.key < $1.key })
        where !topic.isInternal && mirror.includes(name) {
            guard let copy = present[name] else {
                try MirrorSide.new.checkMissing(name, in: target)
                throw Failure(
                    "topic \(name) is not copied",
                    advice: "Run \(Self.copying), or leave it out with --exclude \(name).")
            }
            guard let mark = try MirrorMark(of: name, in: target) else {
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
                    advice: "Check the topic in both clusters. --force opens the copy as it is.")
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

    private func report(
        _ topics: [String], aborted: Int, gaps: [(key: String, sentences: [String])],
        users: [UserPasswords]?
    ) throws {
        let names = (users ?? []).map(\.name).sorted()
        guard !options.json else {
            let members: [(String, JSON)] = [
                ("topics", .array(topics.map(JSON.string))),
                ("abortedTransactions", JSON(aborted)),
                ("usersWithoutPassword", .array(names.map(JSON.string))),
            ]
            return try Output.print(.object(members + gaps.map { ($0, JSON(names: $1)) }))
        }
        var lines = [
            "\(Count.of(topics.count, "topic")) \(dryRun.isOn ? "would be opened" : "can be written to")"
        ]
        if aborted > 0 {
            lines.append("\(Count.of(aborted, "open transaction")) \(dryRun.words("aborted"))")
        }
        lines += gaps.flatMap(\.sentences).map { "warning: \($0)" }
        let brokers = options.brokers(try options.properties())
        dryRun.perform {
            lines.append("set bootstrap.servers=\(brokers) in all clients, and start them again")
        }
        if !names.isEmpty {
            lines.append(
                "passwords cannot be copied; add the users with `strom user add`: "
                    + names.joined(separator: ", "))
        }
        try Output.print(SuggestedCommands.completed(lines))
    }
}
