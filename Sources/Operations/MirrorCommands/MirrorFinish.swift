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

    /// How long a forced finish waits for one answer of the other cluster.
    private static let forcedTimeoutMs: Int64 = 3000

    func run() throws {
        let target = try options.client()
        let copies = try mirror.copies(in: target)
        guard !copies.isEmpty else {
            throw Failure(
                "there is no copied topic",
                advice: "Either all are open already, `strom mirror --from` has not run, or the "
                    + "user lacks DESCRIBE on the topics.")
        }
        let access = try mirror.source(timeoutMs: Int32(options.timeout.milliseconds))
        let source: KafkaClient? =
            force
            ? try sourceIfAlive()
            : copies.contains(where: \.mark.isClosed)
                ? try access.connected() : try? access.connected()
        var readiness: MirrorReadiness = try MirrorReadiness(
            of: copies, mirror, source: source, target: target, isForced: force)
        let aborted = try MirrorOpener(
            target, timeoutMs: Int64(options.timeout.milliseconds), isForced: force
        ).open(copies, with: readiness.settings, onlyChecking: dryRun.isOn) {
            try readiness.confirm($0)
        }
        try report(
            copies.map(\.name), aborted: aborted, gaps: readiness.gaps, users: try? source?.users())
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
