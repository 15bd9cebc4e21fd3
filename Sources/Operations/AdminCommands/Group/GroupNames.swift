import Administration
internal import ArgumentParser
import ClusterMetadata
import KafkaClient

/// The groups that a command works on.
struct GroupNames: ParsableArguments {
    @Argument(help: "The names of the groups.")
    var names: [String] = []

    @Flag(help: "All groups.")
    var allGroups = false

    func validate() throws {
        guard names.isEmpty == allGroups else {
            throw ValidationError("Name the groups, or use --all-groups.")
        }
    }

    /// The names; those of all groups of the cluster if that is what is meant.
    func resolved(by client: KafkaClient) throws -> [String] {
        guard allGroups else { return names }
        if !KafkaOutput.isWanted {
            try client.requireCoordinators(
                in: TopicName.consumerOffsets, or: "not all groups can be listed")
        }
        // kafka-consumer-groups leaves these types to other tools.
        return try client.groups().filter {
            !KafkaOutput.isWanted || !($0.isShare || $0.type == "streams")
        }.map(\.id)
    }
}
