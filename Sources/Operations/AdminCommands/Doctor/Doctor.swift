import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Syscalls
import UserInput

/// `strom doctor`.
struct Doctor: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Find out why a client cannot connect, or what production lacks.",
        discussion: """
            Checks one step after the other: the name, the port, TLS, the protocol,
            authentication, and the addresses that the brokers tell their clients. The
            first step that fails is the cause.

            --production goes through the checklist for production instead. It changes
            nothing, and needs DESCRIBE and DESCRIBE_CONFIGS on the cluster and its topics.
            The exit code is 1 if a finding risks records or leaves the cluster open.

            EXAMPLES
              strom doctor broker1:9092
              strom doctor broker1:9093 --command-config client.properties
              strom doctor --production
            """)

    @Argument(help: ArgumentHelp("The broker. (default: --bootstrap)", valueName: "host:port"))
    var address: String?

    @Flag(help: "Check the cluster against the checklist for production.")
    var production: Bool = false

    @OptionGroup var options: ClientOptions

    func run() throws {
        if let address { options.addresses.append(address) }
        let findings: [Finding] =
            production ? try ProductionChecklist(options).findings : try diagnosis()
        try options.json
            ? Output.print(.array(findings.map(\.json))) : Output.print(findings.flatMap(\.lines))
        if findings.contains(where: { $0.verdict == .failed }) { throw Failure.reported }
    }

    private func diagnosis() throws -> [Finding] {
        let properties = try options.properties()
        var diagnosis = ConnectionDiagnosis(
            security: try properties.read { try $0.security() },
            identity: try options.identity(properties, movesRecords: true),
            timeoutMs: Int32(min(options.timeout.milliseconds, 5000)))
        for broker in try BootstrapAddress.parse(options.brokers(properties)) {
            diagnosis.examine(broker)
        }
        return diagnosis.findings
    }
}
