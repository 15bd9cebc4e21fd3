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

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client: KafkaClient = try options.client()
        try print(
            client.groups().filter { Self.matches($0.state, state) && Self.matches($0.type, type) })
        guard !KafkaTool.isCalled else { return }
        try client.requireCoordinators(in: TopicName.consumerOffsets, or: "groups may be missing")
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
