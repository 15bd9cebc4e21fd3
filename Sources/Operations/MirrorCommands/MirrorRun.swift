import Administration
internal import ArgumentParser
import Commands
import Encoding
import KafkaClient
import Scheduling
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

            The brokers fetch the records themselves, so they must reach the other
            cluster. It can be stopped at any time, and goes on where it was. If the
            other cluster has meanwhile purged a deletion or the end of a transaction
            that a copy needs, that partition stops with an error.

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
        let target = try options.access()
        let signals = try Signals()
        let overview = MirrorOverview()
        let follower = MirroredCluster(
            mirror, from: try source.connected(), to: try options.client(), overview: overview)
        // Some logins cannot be passed to the brokers; this fails for them before any topic is created.
        _ = try source.forBrokers()
        try target.client().requireClusterVersion()
        guard !dryRun.isOn else {
            return try preview(from: source.connected(), to: target.client())
        }
        try follower.update()
        try mirror.check(gaps: follower.gaps)
        // Copies that exist are kept up to date in spite of a gap, and the brokers raise an alert for it.
        try mirror.check(gaps: follower.risks, refused: overview.topics.isEmpty)
        let thread = ThreadGroup()
        try thread.start(name: "strom-mirror") { [connections, rate, untilCaughtUp] in
            MirrorLeaders(
                of: target.client(), from: source, overview: overview, connections: connections,
                rate: rate, givesUp: untilCaughtUp
            ).run()
        }
        let outcome = Result { try watch(follower, overview, signals) }
        let progress = overview.progress()
        overview.stop()
        thread.join()
        if let signal = try outcome.get() { Process.end(128 + signal) }
        if let failure = overview.failure { throw failure }
        try mirror.check(gaps: follower.gaps)
        try mirror.check(gaps: follower.risks, refused: true)
        guard follower.leftOut.isEmpty else {
            throw Failure("not all topics are copied: \(follower.leftOut.joined(separator: ", "))")
        }
        try report(progress)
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

    /// Reports the progress until a signal comes, everything is copied, or the copying has failed.
    private func watch(
        _ follower: MirroredCluster, _ overview: MirrorOverview, _ signals: borrowing Signals
    ) throws -> Int32? {
        var lastReport = Instant.now()
        var isEnding: Bool = false
        defer { follower.notifyOfGaps() }
        while true {
            follower.notifyOfGaps()
            if let signal = try signals.wait(milliseconds: 200) {
                Signals.endAtNext()
                return signal
            }
            if overview.failure != nil { return nil }
            if untilCaughtUp, !isEnding, overview.isCaughtUp {
                try follower.update(isLast: true)
                isEnding = true
            }
            if isEnding, try follower.completeGroups() { return nil }
            guard Instant.now().milliseconds(since: lastReport) >= Self.reportMs else { continue }
            lastReport = .now()
            try report(overview.progress())
            do {
                if !isEnding { try follower.update() }
            } catch let error as ClientError {
                Notice.print("\(error.message); trying again")
            }
        }
    }

    private func report(_ progress: MirrorProgress) throws {
        try options.json ? Output.print(progress.json) : Output.print([progress.line])
    }
}
