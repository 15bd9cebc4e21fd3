import AdminCommands
internal import ArgumentParser
import Commands
import Server
import Syscalls

/// `strom doctor`.
struct Doctor: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Find out why a client cannot connect, or what settings or production lack.",
        discussion: """
            Checks one step after the other: the name, the port, TLS, the protocol,
            authentication, and the addresses that the brokers tell their clients. The
            first step that fails is the cause.

            --production goes through the checklist for production instead. It changes
            nothing, and needs DESCRIBE and DESCRIBE_CONFIGS on the cluster and its topics.
            The exit code is 1 if a finding risks records or leaves the cluster open.

            --settings lists what `strom serve` of this version would refuse in a broker's
            settings. Run it before an upgrade, on the broker's machine and with its
            variables and options. It changes nothing, and the broker may be running.

            EXAMPLES
              strom doctor broker1:9092
              strom doctor broker1:9093 --command-config client.properties
              strom doctor --production
              strom doctor --settings --config /etc/strom/server.properties
            """)

    @Argument(help: ArgumentHelp("The broker. (default: --bootstrap)", valueName: "host:port"))
    var address: String?

    @Flag(help: "Check the cluster against the checklist for production.")
    var production: Bool = false

    @Flag(help: "Check a broker's settings, as its start would.")
    var settings: Bool = false

    @OptionGroup var broker: DirectoryOptions

    @Option(
        name: .customLong("override"),
        help: ArgumentHelp(
            "A setting of the broker that replaces all others. Can be repeated.",
            valueName: "key=value"))
    var overrides: [KeyValue] = []

    @OptionGroup var options: ClientOptions

    private var start: ServeOptions {
        var start: ServeOptions = broker.serveOptions
        start.overrides = overrides
        return start
    }

    func validate() throws {
        guard settings || start == ServeOptions() else {
            throw ValidationError(
                "--config, --data-dir and --override need --settings. A client's file is --command-config."
            )
        }
        guard settings, production || address != nil else { return }
        throw ValidationError(
            "--settings asks no broker, so it takes no address and no --production.")
    }

    func run() throws {
        if let address { options.addresses.append(address) }
        let findings: [Finding] =
            try settings
            ? reviewOfSettings()
            : production ? Finding.ofProduction(options) : Finding.ofConnection(options)
        try Finding.report(findings, asJSON: options.json)
    }

    private func reviewOfSettings() throws -> [Finding] {
        let review: StartReview = try StartReview(start.sources)
        let refusals: [Finding] = review.refusals.map {
            Finding(.failed, "settings", $0.sentence, advice: $0.advice)
        }
        return (refusals.isEmpty ? [Finding(.fine, "settings", "no setting is refused")] : refusals)
            + review.warnings.map { Finding(.doubtful, "settings", $0) }
    }
}
