package import Commands
import KafkaClient
import Syscalls
import UserInput

extension Finding {
    /// Checks a running cluster against the checklist for production.
    package static func ofProduction(_ options: ClientOptions) throws -> [Finding] {
        try ProductionChecklist(options).findings
    }

    /// Checks each step of a connection to the brokers that the options name.
    package static func ofConnection(_ options: ClientOptions) throws -> [Finding] {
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
