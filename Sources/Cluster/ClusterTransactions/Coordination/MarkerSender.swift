package import ClusterCoordination
package import ClusterGroups
package import ClusterMetadata
package import ClusterReplication
package import KafkaProtocol
package import LogEngine
package import Syscalls

/// A transaction marker that must be written to one of the partitions of its transaction.
package struct MarkerTask: Sendable, Equatable {
    package let partition: TopicPartition
    /// The producer, in the epoch that the marker carries.
    package let producer: ProducerIdentity
    package let marker: TransactionMarker
    /// The `transaction.version` that the transaction keeps to.
    package let transactionVersion: Int8
    /// The offset after the decision in the coordinator's log.
    ///
    /// Nothing else tells the transactions of a producer apart that keeps its epoch, as librdkafka does.
    package let decidedAt: Offset
}

/// The outcome of an attempt to deliver a marker.
package enum MarkerDelivery: Sendable {
    /// The marker was appended to a replica on this broker, and may not be durable yet.
    case appended(Replica, AppendedBatch)
    /// There is nothing left to do: the partition is gone, or another broker has the marker on its disk.
    case needless
    /// The partition refuses the marker for good, because it has seen a newer producer or coordinator epoch.
    case refused(ProducerStateError)
    /// The partition cannot accept the marker now; the delivery must be retried.
    case later
}

/// A marker that a partition refuses for good: whatever is open there, this coordinator cannot end it.
package struct MarkerRefusal: Sendable, Equatable {
    package let transactionalID: String
    package let task: MarkerTask
    package let reason: ProducerStateError
}

/// Delivers markers to partitions; it is a coordinator's only access to other logs.
///
/// A marker may be delivered twice, but never once its transaction is complete: see ``LogEngine/MarkerFence``.
package protocol MarkerSender {
    func deliver(_ task: MarkerTask, now: Timestamp) -> MarkerDelivery
}

/// Delivers markers to the partitions that this broker leads.
///
/// A partition needs no marker only if the image lacks it, so that image must have every topic that a transaction names.
package struct LocalMarkerSender: MarkerSender {
    /// Returns ``TransactionCoordinator/image``.
    package let image: () -> MetadataImage
    package let replicas: Replicas
    package let groups: GroupCoordinator

    package init(image: @escaping () -> MetadataImage, replicas: Replicas, groups: GroupCoordinator)
    {
        self.image = image
        self.replicas = replicas
        self.groups = groups
    }

    package func deliver(_ task: MarkerTask, now: Timestamp) -> MarkerDelivery {
        let index = task.partition.partition.rawValue
        guard let topic = image().topics[task.partition.topic],
            topic.anyPartition(index) != nil
        else { return .needless }
        do throws(ReplicaError) {
            guard topic.name != TopicName.consumerOffsets else {
                return try deliverToGroups(task, index, now)
            }
            guard let replica = replicas.replica(of: topic.id, index) else { return .later }
            return .appended(
                replica,
                try replica.appendMarker(
                    task.marker, producerID: task.producer.id,
                    producerEpoch: task.producer.epoch,
                    transactionVersion: task.transactionVersion, now: now))
        } catch {
            return MarkerDelivery(error)
        }
    }

    /// Writes a marker to `__consumer_offsets`, which also commits or drops the producer's pending offsets.
    private func deliverToGroups(
        _ task: MarkerTask, _ index: Int32, _ now: Timestamp
    ) throws(ReplicaError) -> MarkerDelivery {
        guard let partition = groups.partition(at: index) else { return .later }
        return .appended(
            partition.replica,
            try partition.end(
                task.marker, of: task.producer.id, epoch: task.producer.epoch,
                transactionVersion: task.transactionVersion, now: now))
    }
}

extension MarkerDelivery {
    /// Classifies a failed append: a stale epoch is final, and the rest is retried.
    init(_ error: ReplicaError) {
        switch error {
        case .log(.producer(let reason)):
            switch reason {
            case .staleEpoch, .staleCoordinator: self = .refused(reason)
            case .outOfOrderSequence, .reusedSequence, .unknownProducer, .outsideTransaction,
                .unverified:
                self = .later
            }
        default: self = .later
        }
    }
}
