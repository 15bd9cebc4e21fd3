import Administration
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import ServiceMessages
import Syscalls
import UserInput

extension LakeClient {
    /// A client for a command about topics; nil at the controllers, which do not answer for tables.
    init?(beside client: KafkaClient) throws {
        guard try !client.isAtControllers() else { return nil }
        self.init(client, timeoutMs: client.answerTimeoutMs, lateAdvice: "")
    }

    /// A client that waits for one answer as long as --timeout says.
    init(_ options: ClientOptions) throws {
        let client = try options.client()
        // One attempt gets the whole timeout, because a retry would restart the work on the broker.
        client.answerTimeoutMs = Int32(options.timeout.milliseconds)
        self.init(
            client, timeoutMs: client.answerTimeoutMs,
            lateAdvice: "--timeout DURATION waits longer.")
    }

    /// Runs an operation on each topic's table, and prints `outcome` for each, or their reports as JSON.
    func run(
        _ operation: LakeOperation, on topics: [String], printing outcome: String, _ dryRun: DryRun,
        asJSON: Bool
    ) throws {
        var reports: [JSON] = []
        try Each.of(topics) { name in
            let found: TableReport? =
                try dryRun.isOn
                ? status(of: name).flatMap { $0.formats.isEmpty ? nil : $0 }
                : ask(operation, about: name)?.tables.first
            guard let report = found else {
                throw Failure.noFilledTable(name)
            }
            if dryRun.isOn { try require(operation, on: name) }
            reports.append(report.json)
            if !asJSON { try Output.print(["\(name): \(dryRun.words(outcome))"]) }
        } end: {
            if asJSON { try Output.print(.array(reports)) }
        }
    }
}
