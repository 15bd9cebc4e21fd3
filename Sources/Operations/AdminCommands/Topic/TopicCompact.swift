internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Syscalls
import UserInput

/// `strom topic compact`.
struct TopicCompact: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "compact",
        abstract: "Compact a topic now, on brokers that run with --testing.",
        discussion: """
            It returns when only the newest record of each key is left. Tombstones stay
            for delete.retention.ms. Records within min.compaction.lag.ms stay too, and
            so do those from the start of an open transaction on.

            EXAMPLES
              strom topic compact prices
            """)

    @Argument(help: "The topic.")
    var topic: String

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        let brokers: TestingBrokers = try TestingBrokers(
            options, for: "compacts nothing on request")
        _ = try brokers.client.topic(topic)
        if !dryRun.isOn {
            TestingBrokers.awaitMetadata(brokers.client)
            let wait: Wait = Wait(limitMs: options.timeout.milliseconds) { Notice.print($0) }
            try brokers.compact(topic)
            while try brokers.isCompacting(topic) {
                try wait.pause(
                    for: "the compaction of \(topic)",
                    advice: "Check log.cleaner.enable, and the brokers' logs.", atMostMs: 20)
            }
        }
        guard !options.json else { return try Output.print(.object([("topic", .string(topic))])) }
        try Output.print(["\(topic): \(dryRun.words("compacted"))"])
    }
}
