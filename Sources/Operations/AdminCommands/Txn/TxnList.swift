import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaProtocol
import UserInput

/// `strom txn list`.
struct TxnList: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List transactional IDs with their producers and states.",
        discussion: """
            EXAMPLES
              strom txn list
              strom txn list --state Ongoing --longer-than 60
              strom txn list --prepared
              strom txn list --matching 'billing-.*' --json
            """)

    @Option(
        help: ArgumentHelp(
            "List only IDs in this state; can be repeated.", valueName: "state"))
    var state: [TransactionState] = []

    @Flag(help: "List only prepared transactions, which wait for their commit and have no timeout.")
    var prepared: Bool = false

    @Option(
        help: ArgumentHelp("List only the ID of this producer; can be repeated.", valueName: "id"))
    var producer: [Int64] = []

    @Option(
        help: ArgumentHelp(
            "List only transactions that have been open for longer, in seconds or as 5m.",
            valueName: "duration"),
        transform: LengthOfTime.inSeconds)
    var longerThan: LengthOfTime?

    @Option(
        help: ArgumentHelp(
            "List only IDs that match this regular expression (RE2).", valueName: "regex"))
    var matching: String?

    @OptionGroup var options: ClientOptions

    func run() throws {
        var filter = TransactionFilter()
        filter.states = state
        filter.producerIDs = producer.map { ProducerID(rawValue: $0) }
        filter.longerThanMs = longerThan?.milliseconds
        filter.pattern = matching
        let client: KafkaClient = try options.client()
        try print(client.transactions(filter).filter { !prepared || $0.preparedTimeMs != nil })
        if !KafkaTool.isCalled { try client.requireCoordinators(or: "transactions may be missing") }
    }

    private func print(_ found: [TransactionListing]) throws {
        guard !options.json else { return try Output.print(.array(found.map(\.json))) }
        guard !found.isEmpty else { return }
        var table = Table("TRANSACTIONAL ID", "PRODUCER", "STATE", "COORDINATOR")
        for listed in found {
            table.add(
                listed.id, "\(listed.producerID.rawValue)",
                Txn.state(listed.state, listed.preparedTimeMs), "\(listed.coordinator)")
        }
        try Output.print(table.lines)
    }

}

extension TransactionState: ExpressibleByArgument {
    /// The names that Kafka's tools use.
    package init?(argument: String) {
        guard let state = Self.allCases.first(where: { $0.name == argument }) else { return nil }
        self = state
    }

    package static var allValueStrings: [String] { allCases.map(\.name) }

    /// The names need no explanation.
    package static var allValueDescriptions: [String: String] { [:] }

    package var defaultValueDescription: String { name }
}
