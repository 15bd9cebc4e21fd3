import Administration
internal import ArgumentParser
import Commands
import Configuration
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls
import UserInput

/// `strom topic create`.
struct TopicCreate: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create",
        abstract: "Create topics.",
        discussion: """
            EXAMPLES
              strom topic create orders
              strom topic create orders --partitions 12 --config retention.ms=86400000
              strom topic create cache --config cleanup.policy=compact --if-not-exists
            """)

    @Argument(help: "The names of the topics.")
    var names: [String]

    @Option(
        name: [.short, .long],
        help: "The number of partitions. (default: the broker's num.partitions)")
    var partitions: Int32?

    @Option(
        name: [.short, .long],
        help: "The number of replicas. (default: the broker's default.replication.factor)")
    var replicas: Int16?

    @Option(
        name: [.short, .long],
        help: ArgumentHelp("Set a setting of the topics; can be repeated.", valueName: "key=value"))
    var config: [KeyValue] = []

    @Option(
        help: ArgumentHelp(
            "Place the replicas of each partition on these brokers, such as 1:2,2:3 for two partitions.",
            valueName: "id:id,id:id"),
        transform: { try ReplicaAssignment($0) })
    var replicaAssignment: ReplicaAssignment?

    @Flag(help: "If a topic already exists, say what differs, and succeed.")
    var ifNotExists = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard replicaAssignment == nil || (partitions == nil && replicas == nil) else {
            throw ValidationError("--replica-assignment gives the partitions and their replicas.")
        }
    }

    func run() throws {
        let client = try options.client()
        let configs = config.map(\.withoutUnit).map { ($0.key, $0.value) }
        let judge: NewTopics? = KafkaTool.isCalled ? nil : NewTopics(client)
        var results: [JSON] = []
        try Each.of(names) { name in
            do {
                if let objection = judge?.idleRetention(
                    of: name, size: (partitions ?? -1, replicas ?? -1), Dictionary(configs) { $1 }),
                    try !client.hasTopic(name)
                {
                    throw Failure("topic \(name): \(objection)")
                }
                let id = try client.createTopic(
                    name, partitions: partitions ?? -1, replicas: replicas ?? -1,
                    assignment: replicaAssignment?.brokers ?? [], configs: configs,
                    onlyValidating: dryRun.isOn)
                results.append(.object([("topic", .string(name)), ("id", .string("\(id)"))]))
                if replicas ?? 1 > 1, isDiskless(name, configs, by: client) {
                    Notice.print(
                        "\(name) is diskless, so it gets one replica; the object store keeps its records"
                    )
                }
                if !dryRun.isOn { client.warnOfTable(of: .topic(name), after: config) }
                if !dryRun.isOn, partitions == nil, replicaAssignment == nil,
                    let warning = client.warningOfDefaultSize(of: name, configs: config.map(\.key))
                {
                    Notice.print("\(name): \(warning)")
                }
                if KafkaOutput.isWanted, !dryRun.isOn {
                    try notify("Created topic \(name).")
                } else {
                    try notify("\(name): \(dryRun.isOn ? "can be created" : "created")")
                }
            } catch ClientError.refused(.topicAlreadyExists, _, _) where ifNotExists {
                let differences: [String] = differences(of: name, configs, by: client)
                try notify((["\(name): already exists"] + differences).joined(separator: "; "))
                if options.json { for text in differences { Notice.print("\(name): \(text)") } }
            }
        } end: {
            if options.json { try Output.print(.array(results)) }
        }
    }

    /// Says where a topic is not as the options would have made it.
    private func differences(of name: String, _ configs: [(String, String)], by client: KafkaClient)
        -> [String]
    {
        guard !KafkaTool.isCalled else { return [] }
        let wanted: DeclaredTopic = DeclaredTopic(
            name: name, partitions: replicaAssignment.map { Int32($0.brokers.count) } ?? partitions,
            replicas: replicaAssignment?.brokers.first.map { Int16(clamping: $0.count) }
                ?? replicas,
            configs: Dictionary(configs) { $1 })
        do {
            let topic: MetadataResponse.Topics = try client.topic(name, fresh: true)
            let present: PresentTopic =
                configs.isEmpty
                ? PresentTopic(topic, [])
                : try PresentTopic(topic, client.configs(of: .topic(name)))
            return present.mismatches(with: wanted)
        } catch {
            return ["it cannot be compared: \(error.message)"]
        }
    }

    /// The brokers' default can make a topic diskless too, which shows only when it exists.
    private func isDiskless(_ name: String, _ configs: [(String, String)], by client: KafkaClient)
        -> Bool
    {
        TopicDefinition(Dictionary(configs) { $1 }).isDiskless
            || (try? client.configs([TopicSettings.disklessName], ofTopics: [name]))?[name]?
                .saysDiskless == true
    }

    private func notify(_ line: String) throws {
        if !options.json { try Output.print([line]) }
    }
}

/// The brokers of each partition, as kafka-topics takes them: `1:2,2:3`.
struct ReplicaAssignment: Equatable {
    let brokers: [[Int32]]

    init(_ text: String) throws(InputError) {
        let ids = text.split(separator: ",", omittingEmptySubsequences: false).map { partition in
            partition.split(separator: ":", omittingEmptySubsequences: false).map { Int32($0) }
        }
        brokers = ids.map { $0.compactMap { $0 } }
        guard brokers.map(\.count) == ids.map(\.count) else {
            throw InputError("write the IDs of brokers, such as 1:2,2:3")
        }
    }
}
