import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages

/// `strom topic alter`.
struct TopicAlter: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "alter",
        abstract: "Change a topic's settings, or add partitions.",
        discussion: """
            At a terminal, it asks before a new value deletes records, and before a
            compacted topic with records gets more partitions. A script needs --yes for
            those partitions, and if more than half of the records can go.

            EXAMPLES
              strom topic alter orders --partitions 24
              strom topic alter orders --set retention.ms=3600000 --unset segment.bytes
            """)

    @Argument(help: "The name of the topic.")
    var name: String

    @Option(
        name: [.short, .long], help: "The new number of partitions, which can only grow.")
    var partitions: Int32?

    @Option(
        name: [.short, .long],
        help: ArgumentHelp("Set a setting; can be repeated.", valueName: "key=value"))
    var set: [KeyValue] = []

    @Option(
        name: [.short, .long],
        help: ArgumentHelp("Reset a setting to its default; can be repeated.", valueName: "key"))
    var unset: [String] = []

    @Flag(help: "If the topic does not exist, succeed.")
    var ifExists = false

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard partitions != nil || !set.isEmpty || !unset.isEmpty else {
            throw ValidationError("Use --partitions, --set or --unset to say what to change.")
        }
    }

    func run() throws {
        try options.announceCluster(ifChanging: set.map(\.key) + unset)
        do {
            try change(by: try options.client())
        } catch ClientError.noSuchTopic where ifExists {
            guard !options.json else { return try Output.print(.object([("topic", .null)])) }
            return try Output.print(["\(name): does not exist"])
        }
        guard !options.json else { return try Output.print(.object([("topic", .string(name))])) }
        try Output.print(["\(name): \(dryRun.words("changed"))"])
    }

    private func change(by client: KafkaClient) throws {
        let changes = try SettingChanges(
            set: set, reset: unset, of: .topic(name), checkedBy: client)
        if !changes.isEmpty { try changes.apply(onlyValidating: true) }
        let growth: Int32? = try partitions.flatMap {
            try client.topic(name).partitions.count == $0 && !KafkaTool.isCalled ? nil : $0
        }
        let steps: [Step] = growth.map { [Step(.grow(name, to: $0))] } ?? []
        try StepSender(client: client, onlyValidates: true).send(steps)
        try consent.obtain(
            for: [.configure(.topic(name), changes.changes)] + steps.compactMap(\.change),
            by: client, dryRun)
        guard !dryRun.isOn else { return }
        if let growth {
            try client.addPartitions(to: name, count: growth)
            if let warning = try LakeClient(beside: client)?.splitWarning(for: name) {
                Notice.print(warning)
            }
        }
        if !changes.isEmpty { try changes.apply() }
        client.warnOfTable(of: .topic(name), after: set)
    }
}
