import Bytes
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// Finds the copied transactions that a forced finish aborts in one partition, while another has their commit.
///
/// Transactions have no numbers. So a marker counts as the end of an open transaction if it is its producer's first in
/// another partition since the timestamp of that transaction's last record.
struct TornTransactions {
    let target: KafkaClient
    /// The transactional producers of all copied partitions.
    let producers: [ActiveProducer]

    /// Returns a sentence for each partition that loses its part of such a transaction.
    func find() -> [String] {
        let ended = Dictionary(grouping: producers.filter { $0.coordinatorEpoch >= 0 }, by: \.id)
        return producers.flatMap { open -> [String] in
            guard let start = open.transactionStart else { return [] }
            let place: PartitionName = PartitionName(open.topic, open.partition)
            let subject: String =
                "the transaction of producer \(open.id.rawValue) is aborted in \(place) from offset \(start)"
            return MirrorSide.gaps(or: "\(subject), and may be committed elsewhere") {
                () throws(ClientError) in
                var committed: [String] = []
                for other in ended[open.id] ?? [] where other != open && other.epoch >= open.epoch {
                    let name: PartitionName = PartitionName(other.topic, other.partition)
                    if try commits(open, in: name) { committed.append("\(name)") }
                }
                guard !committed.isEmpty else { return [] }
                return ["\(subject), but committed in \(committed.joined(separator: ", "))"]
            }
        }
    }

    /// Whether the producer's first marker since the last record of its open transaction is a commit.
    private func commits(_ open: ActiveProducer, in name: PartitionName) throws(ClientError) -> Bool
    {
        var next: Offset = try target.offset(
            .atOrAfter(max(0, open.lastTimestampMs)), topic: name.topic, partition: name.index)
        let leader: Int32 =
            try target.topic(name.topic).partitions.first { $0.partitionIndex == name.index }?
            .leaderId ?? -1
        while true {
            let page = try target.fetchBatches(
                [.init(name, topicID: .zero, offset: next)], maxBytes: 1 << 20, at: leader)
            guard let part = page.parts[name], next < part.end || part.code != .none else {
                return false
            }
            guard !part.batches.isEmpty else {
                throw .refused(part.code, subject: "\(name)", message: "It cannot be read.")
            }
            var rest: Range<Int> = part.batches
            while let header = RecordBatchHeader(page.frame.bytes.extracting(rest)) {
                if header.isControl, header.producerID == open.id,
                    Int32(header.producerEpoch.rawValue) >= open.epoch
                {
                    return !header.abortsTransaction(page.frame.bytes.extracting(rest))
                }
                rest = rest.dropFirst(header.byteCount)
                next = header.nextOffset
            }
        }
    }
}
