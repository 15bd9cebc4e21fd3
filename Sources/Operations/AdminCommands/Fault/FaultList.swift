internal import ArgumentParser
import Commands
internal import Encoding
import KafkaMessages

/// `strom fault list`.
struct FaultList: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "list",
        abstract: "List the faults, how often each has hit, and the responses that it holds.",
        discussion: """
            The counts are sums over the brokers. With --json, each fault has a line.

            EXAMPLES
              strom fault list
            """)

    @OptionGroup var options: ClientOptions

    func run() throws {
        try Self.print(try TestingBrokers(options).faults(), asJSON: options.json)
    }

    static func print(_ faults: [TestingBrokers.Fault], asJSON: Bool) throws {
        guard !asJSON else {
            for fault in faults {
                try Output.print(
                    .object([
                        ("id", JSON(fault.id)), ("api", .string(fault.api)),
                        ("kind", .string(fault.kind)), ("topic", JSON(fault.topic)),
                        ("group", JSON(fault.group)), ("client", JSON(fault.clientId)),
                        ("hits", JSON(fault.hits)), ("held", JSON(fault.held)),
                        ("partition", fault.partition < 0 ? .null : JSON(fault.partition)),
                    ]))
            }
            return
        }
        var table: Table = Table("ID", "API", "KIND", "TOPIC", "GROUP", "CLIENT", "HITS", "HELD")
        for fault in faults {
            let partition: String = fault.partition < 0 ? "" : ":\(fault.partition)"
            table.add(
                "\(fault.id)", fault.api, fault.kind, (fault.topic ?? "-") + partition,
                fault.group ?? "-",
                fault.clientId ?? "-", "\(fault.hits)", "\(fault.held)")
        }
        try Output.print(faults.isEmpty ? ["there is no fault"] : table.lines)
    }
}
