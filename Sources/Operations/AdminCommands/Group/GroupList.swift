import Administration
internal import ArgumentParser
import ClusterMetadata
import Commands
internal import Encoding
import KafkaClient

/// `strom group list`.
struct GroupList: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List all groups with their types and states.",
        discussion: """
            EXAMPLES
              strom group list
              strom group list --lag
              strom group list --state Stable --state Empty
              strom group list --type consumer --json
            """)

    @Option(
        help: ArgumentHelp(
            "List only groups in this state (Stable, Empty, …); can be repeated.",
            valueName: "state"))
    var state: [String] = []

    @Option(
        help: ArgumentHelp(
            "List only groups of this type (classic, consumer, share, streams); can be repeated.",
            valueName: "type"))
    var type: [String] = []

    @Flag(help: "Show the members and the lag of each group, the largest lag first.")
    var lag: Bool = false

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client: KafkaClient = try options.client()
        try lag ? printLags(by: client) : print(client.groups().filter(isWanted))
        guard !KafkaTool.isCalled else { return }
        try client.requireCoordinators(in: TopicName.consumerOffsets, or: "groups may be missing")
    }

    private func isWanted(_ group: GroupListing) -> Bool {
        Self.matches(group.state, state) && Self.matches(group.type, type)
    }

    /// Prints the summaries that the console has too.
    private func printLags(by client: KafkaClient) throws {
        let poll: BrokerPoll = try BrokerPoll(client, topics: [])
        let summaries: [GroupSummary] = GroupSummary.all(reading: nil, by: poll).filter {
            isWanted($0.listing)
        }
        try poll.findLeaders(of: Array(Set(summaries.flatMap(\.topics))))
        let groups: [JSON] = try GroupSummary.json(of: summaries, by: poll).sorted {
            $0["lag"]?.integer ?? -1 > $1["lag"]?.integer ?? -1
        }
        guard !options.json else { return try Output.print(.array(groups)) }
        guard !groups.isEmpty else { return }
        var table: Table = Table("GROUP", "TYPE", "STATE", "MEMBERS", "LAG", "SECONDS", "PROGRESS")
        for group in groups {
            table.add(
                ["group", "type", "state", "members", "lag", "unreadSeconds", "progress"].map {
                    name in
                    switch group[name] {
                    case .string(let text)?: text.orDash
                    case .int(let number)?: "\(number)"
                    case .double(let seconds)?: PartitionLag.seconds(Int64(seconds * 1000))
                    default: "-"
                    }
                })
        }
        try Output.print(table.lines)
    }

    private func print(_ groups: [GroupListing]) throws {
        guard !options.json else { return try Output.print(.array(groups.map(\.json))) }
        guard !KafkaOutput.isWanted else {
            return try Output.print(
                KafkaOutput.lines(of: groups, withType: !type.isEmpty, withState: !state.isEmpty))
        }
        guard !groups.isEmpty else { return }
        var table = Table("GROUP", "TYPE", "STATE", "PROTOCOL", "COORDINATOR")
        for group in groups {
            table.add(
                group.id, group.type.orDash, group.state.orDash, group.protocolType.orDash,
                "\(group.coordinator)")
        }
        try Output.print(table.lines)
    }

    /// Whether the text is one of those wanted, which can also stand in a list: `stable,empty`.
    private static func matches(_ text: String, _ wanted: [String]) -> Bool {
        let wanted = wanted.flatMap { $0.lowercased().split(separator: ",") }
        return wanted.isEmpty || wanted.contains { $0 == text.lowercased() }
    }

}
