internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore

/// TX5: exactly one marker ends each transaction in a log, with its outcome, after its last batch and before the next one's first.
///
/// A further marker finds nothing open. It belongs to a transaction that wrote nothing there, or is a repeat under another
/// leader or coordinator, as in Kafka.
struct MarkersInLog {
    /// The newest transaction of a producer, and the markers after it.
    private struct Written {
        let number: Int
        let epoch: ProducerEpoch
        var writers: [[Int32]] = []
    }

    private let partition: TopicPartition
    private let book: TransactionBook
    private var producers: [ProducerID: Written] = [:]

    init(of partition: TopicPartition, _ book: TransactionBook) {
        self.partition = partition
        self.book = book
    }

    /// Takes the next batch of the log.
    mutating func take(_ bytes: [UInt8]) throws {
        guard let header = unsafe RecordBatchHeader(bytes.span.bytes, at: 0) else { return }
        let place = "\(header.baseOffset) of \(partition)"
        if header.isControl {
            guard let marker = unsafe TransactionMarker(of: bytes.span.bytes) else { return }
            return try take(marker, header, at: place)
        }
        var reader = CommittedReader()
        try reader.take(bytes, leavingOut: [])
        guard let number = reader.records.first?.source else { return }
        defer {
            producers[header.producerID] = Written(number: number, epoch: header.producerEpoch)
        }
        guard let last = producers[header.producerID] else { return }
        try hold(
            "TX5", last.writers.isEmpty == (last.number == number),
            "\(last.writers.count) markers stand between transactions \(last.number) and \(number), at \(place)"
        )
        guard last.epoch == header.producerEpoch, follows(number, last.number) else { return }
        try hold(
            "TX5", Set(last.writers).count == last.writers.count,
            "a leader has written the marker of transaction \(last.number) twice, before \(place)")
    }

    private mutating func take(
        _ marker: TransactionMarker, _ header: RecordBatchHeader, at place: String
    ) throws(Breach) {
        guard let last = producers[header.producerID] else { return }
        producers[header.producerID]?.writers.append([
            header.leaderEpoch.rawValue, marker.coordinatorEpoch,
        ])
        let entry = book[last.number]
        try hold(
            "TX5",
            !last.writers.isEmpty || (marker.isCommit ? entry.mayBeCommitted : !entry.isCommitted),
            "transaction \(last.number) ends with the wrong marker, at \(place)")
    }

    /// Whether a transaction is the next of its transactional id after an earlier one.
    private func follows(_ number: Int, _ earlier: Int) -> Bool {
        book.entries[..<number].lastIndex { $0.transactionalID == book[number].transactionalID }
            == earlier
    }
}
