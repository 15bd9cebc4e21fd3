import Administration
internal import ArgumentParser
import Commands
import Encoding
import KafkaClient
import Syscalls
import UserInput

/// `strom mirror --from`.
struct MirrorRun: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Copy topics until it is stopped.",
        discussion: """
            It copies topics with their settings, and records with their offsets,
            timestamps and headers. Offsets, share groups, ACLs and quotas follow.
            Passwords cannot be read, so users have to be added again. Copied topics
            can be read, but only `strom mirror` writes to them until
            `strom mirror finish`.

            Every five seconds it stores a checkpoint: the time before which this cluster
            has everything. ACLs and quotas that it has copied go when their originals do.

            The brokers fetch the records themselves, so they must reach the other
            cluster. It can be stopped at any time, and goes on where it was. If the
            other cluster has meanwhile compacted away a tombstone or the end of a
            transaction that a copy needs, that partition stops with an error.

            It makes no copy that this cluster would protect less than the other one
            does, or that would lack records, unless you add --accept-gaps. Copies that
            exist are kept up to date, and `strom cluster status --check` then fails.

            EXAMPLES
              strom mirror --from kafka.example.org:9092
              strom mirror --from kafka:9092 --until-caught-up
            """)

    @OptionGroup var mirror: MirrorOptions

    @Option(
        help: ArgumentHelp(
            "Copy no more per second, such as 50MB; no limit by default.", valueName: "bytes"),
        transform: ByteCount.rate)
    var rate: Int?

    @Option(help: "How many connections each broker opens to a broker of the other cluster.")
    var connections = 4

    @Option(
        help: ArgumentHelp(
            "Keep records so long after the other cluster has deleted them or shortened their retention, such as 6h.",
            valueName: "duration"),
        transform: LengthOfTime.inSeconds)
    var delayDeletions: LengthOfTime?

    @Flag(help: "End when everything is copied.")
    var untilCaughtUp = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    private static let reportMs: Int64 = 5000

    func validate() throws {
        guard 1...64 ~= connections else {
            throw ValidationError("--connections must be between 1 and 64.")
        }
    }

    func run() throws {
        let source = try mirror.source(timeoutMs: Int32(options.timeout.milliseconds))
        let signals = try Signals()
        let session: MirrorSession = try MirrorSession(
            mirror, from: source, to: options, deletionDelayMs: delayDeletions?.milliseconds ?? 0)
        guard !dryRun.isOn else {
            return try preview(from: source.connected(), to: options.client())
        }
        var lastReport: Instant = .now()
        var signal: Int32?
        let progress: MirrorProgress? = try session.run(
            connections: connections, rate: rate, untilCaughtUp: untilCaughtUp
        ) { pauseMs in
            guard signal == nil else { return false }
            signal = try signals.wait(milliseconds: Int32(pauseMs))
            if signal != nil { Signals.endAtNext() }
            if Instant.now().milliseconds(since: lastReport) >= Self.reportMs {
                lastReport = .now()
                try report(session.progress())
            }
            return signal == nil
        }
        if let signal { Process.end(128 + signal) }
        if let progress { try report(progress) }
    }

    /// Shows which topics would be copied, and what the new cluster lacks so far.
    private func preview(from source: KafkaClient, to target: KafkaClient) throws {
        let outcomes: [(topic: String, outcome: String)] = try MirroredTopics(
            from: source, to: target
        ).preview(mirror)
        let gaps: [String] =
            try MirroredProtections(source: source, target: target).otherGaps()
            + mirror.hiddenTopics(in: source)
        try options.json
            ? Output.print(
                .object([
                    ("topics", .object(outcomes.map { ($0, .string($1)) })),
                    ("gaps", JSON(names: gaps)),
                ]))
            : Output.print(outcomes.map { "\($0): \($1)" })
        try mirror.check(gaps: gaps, refused: true)
    }

    private func report(_ progress: MirrorProgress) throws {
        try options.json ? Output.print(progress.json) : Output.print([progress.line])
    }
}
