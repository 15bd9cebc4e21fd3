import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls
import Telemetry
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
            It prints the checkpoint, before which nothing is lost. It refuses to give
            back a permission that the other cluster has revoked, unless you add
            --accept-gaps. A copy whose original is gone is opened only if you name it.

            --dry-run says what a failover would lose, also if the other cluster is gone.

            EXAMPLES
              strom mirror finish --from kafka:9092
              strom mirror finish --from kafka:9092 orders --force
              strom mirror finish --from kafka:9092 --force --dry-run
            """)

    @OptionGroup var mirror: MirrorOptions

    @Flag(help: "Open the topics also if records are missing, or the other cluster is gone.")
    var force = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    /// How long a forced finish waits for one answer of the other cluster.
    private static let forcedTimeoutMs: Int64 = 3000

    func run() throws {
        let target = try options.client()
        // A mistake in --from-config is no outage.
        _ = try mirror.source(timeoutMs: Int32(Self.forcedTimeoutMs))
        guard !force else { return try finish(target, from: try? quickSource(), isForced: true) }
        guard dryRun.isOn else {
            return try finish(target, from: try source(target), isForced: false)
        }
        let reached: KafkaClient
        do {
            reached = try quickSource()
        } catch let error as ClientError where error.isOutage {
            Notice.print("\(error.message); this is what --force would do")
            return try finish(target, from: nil, isForced: true)
        } catch {
            return try finish(target, from: try source(target), isForced: false)
        }
        do {
            try finish(target, from: try source(target), isForced: false)
        } catch let refusal as Failure {
            try? finish(target, from: reached, isForced: true)
            throw refusal
        }
    }

    private func finish(_ target: KafkaClient, from source: KafkaClient?, isForced: Bool) throws {
        var copies: [MirrorOpener.Copy] = try mirror.copies(in: target)
        let closed: [String: String] = try mirror.unopenedCopies(
            in: target, source: source, isForced: isForced)
        copies.removeAll { closed[$0.name] != nil }
        let notes: [String] = closed.sorted { $0.key < $1.key }.map(\.value)
        guard !copies.isEmpty else {
            throw Failure(
                notes.first ?? "there is no copied topic",
                advice: notes.isEmpty
                    ? "Either all are open already, `strom mirror --from` has not run, or the "
                        + "user lacks DESCRIBE on the topics." : nil)
        }
        if let source, !dryRun.isOn {
            _ = MirroredDeletions.follow(
                copies.filter(\.mark.isClosed).map(\.name), from: source, to: target,
                onlyCompares: false)
        }
        var readiness: MirrorReadiness = try MirrorReadiness(
            of: copies, mirror, source: source, target: target, isForced: isForced)
        // A dry run reports first.
        if !dryRun.isOn { try readiness.checkPermissions() }
        for id in readiness.losses.sources where isForced && !dryRun.isOn {
            // A user without CLUSTER_ACTION may fail over too.
            try? target.store([StandbyState.failoverKey(id): "true"])
        }
        let aborted = try MirrorOpener(
            target, timeoutMs: Int64(options.timeout.milliseconds), isForced: isForced
        ).open(copies, with: readiness.settings, onlyChecking: dryRun.isOn) {
            try readiness.confirm($0)
        }
        try report(
            copies.map(\.name), aborted: aborted, readiness, closed: (closed.keys.sorted(), notes),
            needsForce: isForced && !force, users: try? source?.users())
        try readiness.checkPermissions()
    }

    /// The other cluster; it may be gone if an interrupted run has opened all topics.
    private func source(_ target: KafkaClient) throws -> KafkaClient? {
        let access = try mirror.source(timeoutMs: Int32(options.timeout.milliseconds))
        return try mirror.copies(in: target).contains(where: \.mark.isClosed)
            ? try access.connected() : try? access.connected()
    }

    /// Returns a client of the other cluster that gives up early, since that may be lost.
    private func quickSource() throws -> KafkaClient {
        let limitMs: Int64 = Int64(options.timeout.milliseconds)
        let client: KafkaClient = try mirror.source(
            timeoutMs: Int32(min(limitMs, Self.forcedTimeoutMs))
        ).client()
        _ = try client.metadata(of: [])
        let deadline: Instant = Instant.now().advanced(byMilliseconds: limitMs)
        client.isAbandoned = { Instant.now() > deadline }
        return client
    }

    private func report(
        _ topics: [String], aborted: Int, _ readiness: MirrorReadiness,
        closed: (names: [String], notes: [String]), needsForce: Bool, users: [UserPasswords]?
    ) throws {
        let gaps: [(key: String, sentences: [String])] = readiness.gaps
        let names = (users ?? []).map(\.name).sorted()
        guard !options.json else {
            let members: [(String, JSON)] = [
                ("topics", .array(topics.map(JSON.string))),
                ("abortedTransactions", JSON(aborted)),
                ("usersWithoutPassword", .array(names.map(JSON.string))),
                ("checkpoint", JSON(readiness.losses.checkpoint?.iso8601)),
                ("closedTopics", JSON(names: closed.names)),
            ]
            return try Output.print(.object(members + gaps.map { ($0, JSON(names: $1)) }))
        }
        var lines = [
            "\(Count.of(topics.count, "topic")) \(dryRun.isOn ? "would be opened" : "can be written to")"
                + (needsForce ? " by --force" : "")
        ]
        if aborted > 0 {
            lines.append("\(Count.of(aborted, "open transaction")) \(dryRun.words("aborted"))")
        }
        lines += (gaps.flatMap(\.sentences) + closed.notes).map { "warning: \($0)" }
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

extension ClientError {
    /// Whether the cluster is down or out of reach, and has not refused the client.
    fileprivate var isOutage: Bool {
        switch self {
        case .notReachable, .noSuchAddress, .timedOut, .connectionLost: true
        default: false
        }
    }
}
