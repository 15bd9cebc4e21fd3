import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Syscalls

/// `strom doctor`.
struct Doctor: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Find out why a client cannot connect.",
        discussion: """
            Checks one step after the other: the name, the port, TLS, the protocol, the
            login, and the addresses that the brokers tell their clients. The first step
            that fails is the cause.

            EXAMPLES
              strom doctor broker1:9092
              strom doctor broker1:9093 --command-config client.properties
            """)

    @Argument(help: ArgumentHelp("The broker. (default: --bootstrap)", valueName: "host:port"))
    var address: String?

    @OptionGroup var options: ClientOptions

    func run() throws {
        if let address { options.bootstrap = address }
        let properties = try options.properties()
        var diagnosis = ConnectionDiagnosis(
            security: try properties.read { try $0.security() },
            identity: try options.identity(properties),
            timeoutMs: Int32(min(options.timeout.milliseconds, 5000)))
        for broker in try BootstrapAddress.parse(options.brokers(properties)) {
            diagnosis.examine(broker)
        }
        try options.json
            ? Output.print(.array(diagnosis.findings.map(\.json)))
            : Output.print(diagnosis.findings.flatMap(\.lines))
        if diagnosis.findings.contains(where: { $0.verdict == .failed }) {
            throw Failure.reported
        }
    }
}

/// What one check has found.
struct Finding {
    enum Verdict: String {
        case fine = "ok"
        case doubtful = "warning"
        case failed
    }

    let verdict: Verdict
    let check: String
    let sentence: String
    let advice: String?

    fileprivate var lines: [String] {
        let head = verdict.rawValue + String(repeating: " ", count: 9 - verdict.rawValue.count)
        return ["\(head)\(check): \(sentence)"] + (advice.map { ["         \($0)"] } ?? [])
    }

    fileprivate var json: JSON {
        .object([
            ("verdict", .string(verdict.rawValue)), ("check", .string(check)),
            ("finding", .string(sentence)), ("advice", JSON(advice)),
        ])
    }
}
