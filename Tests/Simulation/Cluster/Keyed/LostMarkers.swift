internal import Bytes
internal import ClusterBroker
internal import ClusterCoordination
internal import ClusterMetadata
internal import ClusterReplication
internal import KafkaProtocol
internal import LogEngine

/// The transactions of a partition that were open in the log of a leader after its unclean election.
///
/// Their markers may be lost. The log then takes the producer's next marker for theirs, while a table may have read the true one.
final class LostMarkers {
    private struct Transaction {
        let key: String
        let value: String?
        /// Its record lies there.
        let offsets: Range<Int64>
    }

    private let topic: Uuid
    private let partition: Int32
    private let writer: SimulatedKeyWriter
    private var lastElection: LeaderEpoch = .none
    private var transactions: [Transaction] = []

    init(in partition: Int32, of topic: Uuid, by writer: SimulatedKeyWriter) {
        (self.topic, self.partition, self.writer) = (topic, partition, writer)
    }

    /// Looks at a node after any event there.
    func watch(_ life: SimulatedProcess) {
        guard let election = life.broker.image.topics[topic]?.partition(partition)?.uncleanEpoch,
            election > lastElection, let replica = life.broker.replica(of: topic, partition),
            replica.status.isLeader, replica.status.leaderEpoch >= election,
            let producers = try? replica.producers()
        else { return }
        lastElection = election
        for producer in producers {
            guard let start = producer.transactionStart,
                let (key, value) = writer.transactions[
                    ProducerIdentity(id: producer.id, epoch: producer.epoch)]
            else { continue }
            transactions.append(
                Transaction(
                    key: key, value: value,
                    offsets: start.rawValue..<replica.status.endOffset.rawValue))
        }
    }

    /// Whether a key ends with the record of such a transaction in the table or in the log, and with no later one in the other.
    func explain(
        _ key: String, inTable last: StoredUpserts.Record?,
        inLog newest: (offset: Offset, value: String)?
    ) -> Bool {
        transactions.contains { open in
            let (inTable, inLog) = (last?.offset ?? -1, newest?.offset.rawValue ?? -1)
            guard open.key == key, max(inTable, inLog) < open.offsets.upperBound else {
                return false
            }
            if open.offsets.contains(inTable), last?.value == open.value.map({ Array($0.utf8) }) {
                return true
            }
            return newest?.value == open.value && (newest == nil || open.offsets.contains(inLog))
        }
    }
}
