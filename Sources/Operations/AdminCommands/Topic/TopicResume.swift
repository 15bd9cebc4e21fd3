import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import ServiceMessages

/// `strom topic resume`.
struct TopicResume: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "resume",
        abstract: "Let a merged table go on after its input has lost records.",
        discussion: """
            A partition of a merged table stops when its input loses records, as in an
            unclean election. This command accepts the loss. The table keeps the changes
            that it has merged, and never gets the others.

            EXAMPLES
              strom topic resume profiles
            """)

    @Argument(help: "The merged table.")
    var topic: String

    @OptionGroup var options: ClientOptions

    func run() throws {
        try options.announceCluster()
        let client: KafkaClient = try options.client()
        let wait: Wait = client.wait()
        let stopped: [Int32] = try client.control(.describe, topic: topic).partitions.filter(
            \.isStopped
        ).map(\.index)
        while let first = try client.control(.resume, topic: topic).partitions.first(
            where: \.isStopped)
        {
            try wait.pause(
                for: "the leader of partition \(first.index)",
                advice: "`\(commandLine("topic describe", topic))` shows it.")
        }
        guard !options.json else {
            return try Output.print(
                .object([("topic", .string(topic)), ("resumed", .array(stopped.map { JSON($0) }))]))
        }
        try Output.print(["\(topic): \(Count.of(stopped.count, "partition")) resumed"])
    }
}
