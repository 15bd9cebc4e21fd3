package import ClusterCoordination
package import ClusterGroups
package import ClusterMetadata
package import ClusterReplication
import KafkaProtocol
package import LogEngine
package import Syscalls

/// A marker on its way to one of the partitions that a transaction wrote to.
package struct MarkerOrder: Sendable, Equatable {
    package let partition: TopicPartition
    /// The producer, in the epoch that the marker carries.
    package let producer: ProducerIdentity
    package let marker: TransactionMarker
    /// The `transaction.version` that the transaction keeps to.
    package let transactionVersion: Int8

    package init(
        partition: TopicPartition, producer: ProducerIdentity, marker: TransactionMarker,
        transactionVersion: Int8
    ) {
        self.partition = partition
        self.producer = producer
        self.marker = marker
        self.transactionVersion = transactionVersion
    }
}

/// What became of an order.
package enum MarkerDelivery: Sendable {
    /// The marker lies in the log of a replica on this broker.
    case appended(Replica, AppendedBatch)
    /// There is nothing left to do: the partition is gone, or another broker has the marker on its disk.
    case needless
    /// It is never taken there: the log has heard of a newer epoch, of the producer or of a coordinator.
    case refused(ProducerStateError)
    /// It cannot be taken there now: it is to be brought again.
    case later
}

/// A marker that a partition refuses for good: whatever is open there, this coordinator cannot end it.
package struct MarkerRefusal: Sendable, Equatable {
    package let transactionalID: String
    package let order: MarkerOrder
    package let reason: ProducerStateError
}

/// Who brings markers into partitions: the one seam between a coordinator and the logs of others.
///
/// An order may be brought twice; the log takes the second for what it is.
package protocol MarkerSender {
    func deliver(_ order: MarkerOrder, now: Timestamp) -> MarkerDelivery
}

/// Brings markers to the partitions that this broker leads.
///
/// What is decided while it works may be of topics that were made meanwhile: each order is looked up in the
/// image in force.
package struct LocalMarkerSender: MarkerSender {
    /// Returns the image in force.
    package let image: () -> MetadataImage
    package let replicas: Replicas
    package let groups: GroupCoordinator

    package init(image: @escaping () -> MetadataImage, replicas: Replicas, groups: GroupCoordinator)
    {
        self.image = image
        self.replicas = replicas
        self.groups = groups
    }

    package func deliver(_ order: MarkerOrder, now: Timestamp) -> MarkerDelivery {
        let index = order.partition.partition.rawValue
        guard let topic = image().topics[order.partition.topic],
            topic.partition(index) != nil
        else { return .needless }
        do throws(ReplicaError) {
            guard topic.name != TopicName.consumerOffsets else {
                return try deliverToGroups(order, index, now)
            }
            guard let replica = replicas.replica(of: topic.id, index) else { return .later }
            return .appended(
                replica,
                try replica.appendMarker(
                    order.marker, producerID: order.producer.id,
                    producerEpoch: order.producer.epoch,
                    transactionVersion: order.transactionVersion, now: now))
        } catch {
            return MarkerDelivery(error)
        }
    }

    /// The offsets that are pending there come into force, or are dropped, with the marker.
    private func deliverToGroups(
        _ order: MarkerOrder, _ index: Int32, _ now: Timestamp
    ) throws(ReplicaError) -> MarkerDelivery {
        guard let partition = groups.partition(at: index) else { return .later }
        return .appended(
            partition.replica,
            try partition.end(
                order.marker, of: order.producer.id, epoch: order.producer.epoch,
                transactionVersion: order.transactionVersion, now: now))
    }
}

extension MarkerDelivery {
    /// What a failed append means: epochs never go back, and whatever else is wrong may pass.
    init(_ error: ReplicaError) {
        switch error {
        case .log(.producer(let reason)):
            switch reason {
            case .staleEpoch, .staleCoordinator: self = .refused(reason)
            case .outOfOrderSequence, .unknownProducer, .outsideTransaction, .unverified:
                self = .later
            }
        case .deleted: self = .needless
        default: self = .later
        }
    }
}
