import Administration
internal import ArgumentParser
import ClusterMetadata
import Commands
import KafkaClient
import Syscalls

/// `strom topic delete`.
struct TopicDelete: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Delete topics and all their records.",
        discussion: """
            --matching spares the brokers' own topics, such as _schemas.

            EXAMPLES
              strom topic delete orders
              strom topic delete orders cache --if-exists
              strom topic delete --matching 'test-.*'
            """)

    @Argument(help: "The names of the topics.")
    var names: [String] = []

    @Option(
        help: ArgumentHelp(
            "Delete all topics whose names match this regular expression (RE2).",
            valueName: "regex"))
    var matching: String?

    @Flag(help: "If a topic does not exist, succeed.")
    var ifExists = false

    @Flag(
        name: .customLong("internal"),
        help: "Allow the brokers' own topics, such as __consumer_offsets and _schemas.")
    var allowsInternal: Bool = false

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard names.isEmpty == (matching != nil) else {
            throw ValidationError("Name the topics, or use --matching.")
        }
        if let pattern = names.first(where: TopicPattern.isPattern) {
            throw ValidationError(
                "\(pattern) is not the name of a topic; use --matching '\(pattern)'.")
        }
    }

    func run() throws {
        try options.announceCluster()
        let client = try options.client()
        let names =
            try matching.map { try TopicPattern.names(matching: $0, sparesOwn: true, by: client) }
            ?? names
        if let matching, names.isEmpty, !ifExists { throw Failure.noMatch(matching) }
        if let own = names.first(where: TopicName.isOfBrokers), !allowsInternal {
            throw Failure(
                "nothing was deleted, because the brokers keep their own state in \(own)",
                advice: "--internal deletes it all the same.")
        }
        try consent.obtain(for: names.map { .deleteTopic($0) }, by: client, dryRun)
        let tables = try LakeClient(beside: client)?.filledTables() ?? [:]
        defer { if !dryRun.isOn { TestingBrokers.awaitMetadata(client) } }
        try Each.delete(names, dryRun, asJSON: options.json) { name in
            do {
                guard !dryRun.isOn else {
                    try StepSender(client: client, onlyValidates: true).send([Step(.delete(name))])
                    return true
                }
                try client.deleteTopic(name)
                if tables[name] != nil { Notice.print(LakeClient.notice(ofDeleted: name)) }
                return true
            } catch ClientError.noSuchTopic where ifExists {
                return false
            }
        }
    }
}
