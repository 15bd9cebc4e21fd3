import KafkaMessages
package import KafkaProtocol

/// The transactions that were open in a partition when a bounded read began, and that lie before acknowledged writes.
///
/// The read passes over them, even if they are committed meanwhile, so that all its pages show the same moment. The reader
/// brings them back with each call.
package struct PassedTransactions {
    /// The end of the acknowledged writes; nothing is known of the transactions that begin later.
    let end: Offset
    package let transactions: [(producer: ProducerID, first: Offset)]

    /// More would not fit into a URL, so a read waits for them instead.
    private static let maxCount: Int = 200

    init(end: Offset, transactions: [(producer: ProducerID, first: Offset)]) {
        self.end = end
        self.transactions = transactions
    }

    /// Nil unless the partition has such transactions.
    init?(_ partition: DescribeTableResponse.Partitions) {
        end = Offset(rawValue: partition.writtenEnd)
        transactions = partition.undecided.map {
            (ProducerID(rawValue: $0.producerId), Offset(rawValue: $0.firstOffset))
        }
        guard 1...Self.maxCount ~= transactions.count else { return nil }
    }

    /// Reads ``text``; nil if it is not valid.
    package init?(_ text: some StringProtocol) {
        let numbers: [Int64] = text.split(separator: ".").map { Int64($0) ?? -1 }
        guard numbers.count % 2 == 1, numbers.allSatisfy({ $0 >= 0 }) else { return nil }
        end = Offset(rawValue: numbers[0])
        transactions = stride(from: 1, to: numbers.count, by: 2).map {
            (ProducerID(rawValue: numbers[$0]), Offset(rawValue: numbers[$0 + 1]))
        }
    }

    var numbers: [Int64] {
        [end.rawValue] + transactions.flatMap { [$0.producer.rawValue, $0.first.rawValue] }
    }

    package var text: String { numbers.map { String($0) }.joined(separator: ".") }
}
