import Administration
internal import ArgumentParser
import ClusterMetadata
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import ServiceMessages
import Syscalls
import UserInput

/// `strom mirror switch`.
struct MirrorSwitch: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "switch",
        abstract: "Make the standby the primary, and the primary its standby.",
        discussion: """
            Give it the options of the running mirror: --from names the primary, and
            --bootstrap the standby. Both must run Strom. The primary lets its open
            transactions end, and is closed. The standby gets the rest, and is opened.
            The topics of the old primary become its copies, without being copied again.

            Nothing is lost, and the two clusters never both accept writes. If a check
            fails, the primary opens again. If the command is killed, run it again, or
            with --cancel. --accept-gaps accepts only weaker protection and other settings.

            Afterwards, give the clients the new primary's address, and run the mirror in
            the other direction.

            EXAMPLES
              strom mirror switch --from east:9092 -b west:9092 --dry-run
              strom mirror switch --from east:9092 -b west:9092
              strom mirror switch --from east:9092 -b west:9092 --cancel
            """)

    @OptionGroup var mirror: MirrorOptions

    @Option(
        help: ArgumentHelp(
            "How long open transactions may take to end, in seconds or as 2m. (default: 10)",
            valueName: "duration"),
        transform: LengthOfTime.inSeconds)
    var drainTimeout: LengthOfTime?

    @Flag(help: "Give up a switch that has not opened the standby, and open the primary again.")
    var cancel: Bool = false

    @Flag(
        help:
            "With --cancel, open the primary without asking the standby. Both accept writes if that was opened."
    )
    var force: Bool = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    private static let drainMs: Int64 = 10_000

    func validate() throws {
        guard cancel || !force else {
            throw ValidationError(
                "--force needs --cancel. If the primary is lost, run `strom mirror finish --force`."
            )
        }
    }

    func run() throws {
        guard !force else { return try reopenAlone() }
        var steps: Switchover = try Switchover(mirror, options)
        guard !cancel else {
            try steps.checkCancelling()
            guard steps.stage != .notBegun else {
                return try report("unchanged", ["no switch is under way"])
            }
            try dryRun.perform { try steps.cancel() }
            return try reportCancelling()
        }
        guard steps.stage != .done else {
            try steps.checkIsWhole()
            return try report("unchanged", ["the switch has been made already"] + nextSteps())
        }
        guard !dryRun.isOn else {
            let topics: [String] = try steps.preview()
            return try report(
                "planned", ["\(Count.of(topics.count, "topic")) would switch to the standby"],
                topics: topics)
        }
        if steps.stage == .cancelled {
            try steps.cancel()
            steps = try Switchover(mirror, options)
        }
        let topics: [String] = try steps.run(drainMs: drainTimeout?.milliseconds ?? Self.drainMs)
        if steps.pausedMs > 0, !options.json {
            Notice.print("writes have paused for \(steps.pausedMs) ms")
        }
        try report(
            "switched",
            ["\(Count.of(topics.count, "topic")) can be written to in the new primary"]
                + steps.accepted.map { "warning: \($0)" } + nextSteps(), topics: topics,
            pausedMs: steps.pausedMs)
    }

    /// Opens the primary although its standby may be lost.
    private func reopenAlone() throws {
        let access: ClusterAccess = try mirror.source(
            timeoutMs: Int32(options.timeout.milliseconds))
        let primary: SwitchedCluster = .alone(try access.connected(), name: "the primary")
        guard let closure = try primary.take(.confirm).closure else {
            return try report("unchanged", ["no switch is under way"])
        }
        guard closure.phase != .standby else {
            throw Failure(
                "the switch has ended, and the cluster of --from is the standby",
                advice: "If the new primary is lost, fail over with strom mirror finish --force.")
        }
        try primary.take(.reopen, closure.id, onlyValidating: dryRun.isOn)
        guard try !StandbyState(primary.client).copies.keys.contains(where: mirror.includes) else {
            throw Failure(
                "the standby had taken over, so the topics of the cluster of --from are copies, and take no writes",
                advice: "If the new primary is lost, fail over: "
                    + "run strom mirror finish --force with the two clusters exchanged.")
        }
        try reportCancelling()
    }

    private func reportCancelling() throws {
        try report(
            dryRun.words("cancelled"),
            [
                dryRun.isOn
                    ? "the switch would be cancelled"
                    : "the switch is cancelled, and the primary takes writes again"
            ])
    }

    private func nextSteps() throws -> [String] {
        let brokers: String = options.brokers(try options.properties())
        let client: KafkaClient = try options.client()
        // --from takes no profile and no single properties.
        let file: String? =
            options.propertiesFile?.shellWord(orVariable: "COMMAND_CONFIG")
            ?? (client.logsIn || client.usesTLS ? "FILE" : nil)
        let target: String =
            " --bootstrap \(mirror.from.shellWord)"
            + (mirror.fromConfigWord.map { " --command-config \($0)" } ?? "")
        return [
            "set bootstrap.servers=\(brokers) in all clients, and start them again",
            "run the mirror in the other direction: "
                + mirror.command(from: brokers, file: file, target: target),
        ]
    }

    private func report(
        _ state: String, _ lines: [String], topics: [String] = [], pausedMs: Int64 = 0
    )
        throws
    {
        guard options.json else { return try Output.print(lines) }
        try Output.print(
            .object([
                ("state", .string(state)), ("topics", JSON(names: topics)),
                ("pausedMs", JSON(pausedMs)),
            ]))
    }
}
