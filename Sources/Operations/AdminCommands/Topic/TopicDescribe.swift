import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages

/// `strom topic describe`.
struct TopicDescribe: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe",
        abstract: "Show the partitions of topics, their replicas, and the topics' own settings.",
        discussion: """
            LEADER, REPLICAS and IN SYNC are broker IDs. FIRST is the first offset, END
            the offset after the last record. The line `losses` counts the events that may
            have taken committed records from partitions, such as unclean elections.

            EXAMPLES
              strom topic describe orders
              strom topic describe 'orders-.*' --json
              strom topic describe --under-replicated
              strom topic describe --offline
            """)

    @Argument(
        help: "The topics; a name can be a regular expression (RE2). (default: all topics)")
    var names: [String] = []

    @Flag(help: "Show only partitions with replicas that are not in sync.")
    var underReplicated = false

    @Flag(
        name: [.customLong("offline"), .customLong("unavailable")],
        help: "Show only partitions without a leader.")
    var unavailable = false

    @Flag(help: "Show only partitions with fewer replicas in sync than min.insync.replicas.")
    var underMinIsr = false

    @Flag(help: "Show only partitions with just min.insync.replicas in sync.")
    var atMinIsr = false

    @Flag(help: "Show only topics with settings of their own.")
    var changed = false

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        var descriptions: [TopicDescription] = []
        try Each.of(try names(client)) { name in
            var description = try TopicDescription(of: name, by: client, showing: isShown)
            guard !isFiltered || !description.partitions.isEmpty else { return }
            if !isFiltered { try description.addProgress(by: client) }
            if !changed || description.configs?.isEmpty == false {
                descriptions.append(description)
            }
        } end: {
            guard !options.json else { return try Output.print(.array(descriptions.map(\.json))) }
            guard KafkaOutput.isWanted else {
                return try Output.print(blocks: descriptions.map(\.lines))
            }
            for topic in descriptions {
                try KafkaOutput.print(
                    rows: (isFiltered ? [] : [topic.kafkaHeading])
                        + (changed ? [] : topic.kafkaRows))
            }
        }
    }

    private var isFiltered: Bool { underReplicated || unavailable || underMinIsr || atMinIsr }

    private func isShown(_ partition: TopicDescription.Partition, minimum: Int?) -> Bool {
        let inSync = partition.isrNodes.count
        return (!underReplicated || inSync < partition.replicaNodes.count)
            && (!unavailable || partition.leaderId < 0) && (!underMinIsr || inSync < minimum ?? 0)
            && (!atMinIsr || inSync == minimum)
    }

    private func names(_ client: KafkaClient) throws -> [String] {
        guard names.isEmpty else { return try TopicPattern.names(of: names, by: client) }
        // Internal topics are included only when a flag selects unhealthy partitions.
        return try client.metadata(of: nil).topics.filter { isFiltered || $0.isListed }
            .compactMap(\.name).sorted()
    }
}
