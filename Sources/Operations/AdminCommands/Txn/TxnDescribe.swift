import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaProtocol
import Syscalls

/// `strom txn describe`.
struct TxnDescribe: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe",
        abstract: "Show the state and the open transaction of transactional IDs.",
        discussion: """
            EXAMPLES
              strom txn describe billing-1
              strom txn describe billing-1 billing-2 --json
            """)

    @Argument(help: "The transactional IDs.")
    var ids: [String]

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        var found: [TransactionDescription] = []
        try Each.of(ids) { id in
            found.append(try client.describeTransaction(id))
        } end: {
            guard !options.json else { return try Output.print(.array(found.map(\.json))) }
            let now = Timestamp.now()
            try Output.print(blocks: found.map { $0.lines(at: now) })
        }
    }
}

extension TransactionDescription {
    /// For people.
    func lines(at now: Timestamp) -> [String] {
        let timeout: String =
            preparedTimeMs == nil
            ? "\(PartitionLag.seconds(Int64(timeoutMs))) seconds" : "none: it waits for its commit"
        var lines = [
            "id           \(id)", "state        \(Txn.state(state, preparedTimeMs))",
            "producer     \(producerID.rawValue), epoch \(producerEpoch.rawValue)",
            "timeout      \(timeout)",
        ]
        // Without an open transaction, `startTimeMs` is the start of the previous one.
        if let startTimeMs, !partitions.isEmpty {
            let open = PartitionLag.seconds(max(0, now.rawValue - startTimeMs))
            lines.append("open for     \(open) seconds")
        }
        if let preparedTimeMs {
            let waiting: String = PartitionLag.seconds(max(0, now.rawValue - preparedTimeMs))
            lines.append("prepared     \(waiting) seconds ago")
        }
        lines.append("coordinator  \(coordinator)")
        guard !partitions.isEmpty else { return lines + ["no partitions"] }
        var table = Table("TOPIC", "PARTITIONS")
        for topic in partitions {
            table.add(topic.topic, topic.partitions.map(String.init).joined(separator: ","))
        }
        return lines + table.lines
    }

}
