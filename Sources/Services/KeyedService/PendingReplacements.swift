import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import ServiceToolkit
import Syscalls

/// Settles the replacements of rows whose call has not done that, as after a crash of its broker.
///
/// The leader of the transaction's first partition looks at the first record there. Unlike a coordinator, the log still
/// tells the outcome after a restore, and when the transactional id is used again.
final class PendingReplacements: Sendable {
    private let topics: ImageNotes<Uuid> = ImageNotes()

    /// Watches a topic until it has no pending replacement.
    func add(_ topic: Uuid, in image: MetadataImage) { topics.add(topic, in: image) }

    /// Reports the replacements that have ended; it may wait for the disk.
    func settle(on broker: BrokerCore) {
        let image: MetadataImage = broker.image
        for id in topics.keys(in: image).sorted() {
            guard let topic = image.topics[id], let pending = topic.deletedRows.pending else {
                topics.remove(id, in: image)
                continue
            }
            guard let isCommitted = Self.isCommitted(pending, in: topic, on: broker) else {
                continue
            }
            broker.report(
                .deletedRows(topic.deletedRows.settling(isCommitted: isCommitted)), of: id)
        }
    }

    /// Nil while the transaction is open, or if this broker cannot tell.
    ///
    /// One whose first record is gone counts as aborted, which deletes no row.
    private static func isCommitted(
        _ pending: DeletedRows.Replacement, in topic: TopicImage, on broker: BrokerCore
    ) -> Bool? {
        let layer: OffsetRuns.Layer = pending.firstRecords.layers[0]
        let first: Offset = Offset(rawValue: layer.offsets.ranges[0].lowerBound)
        let producer: ProducerID = ProducerID(rawValue: pending.producerID)
        guard let replica = broker.replica(of: topic.id, layer.partition),
            let epoch = topic.partition(layer.partition)?.leaderEpoch,
            replica.hasTakenOver(since: epoch),
            !replica.written.undecided.contains(where: { $0.producerID == producer })
        else { return nil }
        guard replica.status.startOffset <= first, first < replica.status.endOffset else {
            return false
        }
        let page: CommittedPage? = try? CommittedPage(
            replica.readCommitted(at: first, in: epoch, maxBytes: 1, passesOpenTransactions: true))
        var outcome: Bool?
        try? page?.forEachBatch { batch, isVisible in
            outcome = isVisible && batch.header.producerID == producer
            return false
        }
        return outcome
    }
}
