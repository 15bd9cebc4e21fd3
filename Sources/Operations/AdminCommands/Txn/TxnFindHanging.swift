import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls
import UserInput

/// `strom txn find-hanging`.
struct TxnFindHanging: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "find-hanging",
        abstract: "Find transactions that will never end.",
        discussion: """
            A transaction hangs if it is open in a partition, has had no write for longer
            than any transaction may take, and is unknown to its coordinator. Consumers of
            committed records stop at its first record. `strom txn abort` aborts it.

            EXAMPLES
              strom txn find-hanging
              strom txn find-hanging --topic orders --json
            """)

    @Option(
        help: ArgumentHelp(
            "Search only this topic, or some of its partitions; can be repeated.",
            valueName: "topic"))
    var topic: [TopicSelection] = []

    @Option(
        help: ArgumentHelp(
            "The brokers' transaction.max.timeout.ms, in seconds or as 15m. (default: 900)",
            valueName: "duration"),
        transform: LengthOfTime.inSeconds)
    var maxTimeout = LengthOfTime(seconds: 900)

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        let late = Timestamp.now().rawValue - maxTimeout.milliseconds
        var open: [ActiveProducer] = []
        for place in try places(by: client) {
            open += try client.producers(topic: place.topic, partition: place.index)
                .filter { $0.transactionStart != nil && $0.lastTimestampMs <= late }
        }
        let hanging = try client.withoutCoordinator(open)
        guard !options.json else { return try Output.print(.array(hanging.map(\.json))) }
        guard !hanging.isEmpty else { return }
        var table = Table("TOPIC", "PARTITION", "PRODUCER", "EPOCH", "LAST WRITE", "OPEN SINCE")
        for producer in hanging {
            table.add(
                producer.topic, "\(producer.partition)", "\(producer.id.rawValue)",
                "\(producer.epoch)", producer.lastWrite,
                producer.transactionStart.map { "\($0)" } ?? "-")
        }
        try Output.print(table.lines)
    }

    private func places(by client: KafkaClient) throws -> [PartitionName] {
        guard topic.isEmpty else { return try topic.flatMap { try $0.places(by: client) } }
        let names = try client.metadata(of: nil).topics.compactMap(\.name).sorted()
        return try names.flatMap { try TopicSelection(topic: $0).places(by: client) }
    }
}
