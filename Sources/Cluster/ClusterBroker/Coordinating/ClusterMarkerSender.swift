import Bytes
import ClusterCoordination
import ClusterMetadata
import ClusterTransactions
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// Sends transaction markers to the leaders of their partitions, on this broker or on others.
///
/// It exists for one round of the ``TransactionDriver``, which never waits for another broker: see ``RemoteMarkers``.
struct ClusterMarkerSender: MarkerSender {
    let local: LocalMarkerSender
    let nodeID: Int32
    let remote: Lock<RemoteMarkers>
    let now: Instant

    func deliver(_ task: MarkerTask, now wallTime: Timestamp) -> MarkerDelivery {
        guard let topic = local.image().topics[task.partition.topic],
            let partition = topic.anyPartition(task.partition.partition.rawValue),
            partition.leader != nodeID
        else { return local.deliver(task, now: wallTime) }
        guard partition.hasLeader else { return .later }
        let order: MarkerOrder = MarkerOrder(
            task, to: partition.leader, of: topic.id, in: partition.leaderEpoch)
        return remote.withLock { $0.deliver(order, now: now) }
    }
}

extension RemoteMarkers.Fate {
    /// Classifies the error code of a marker: a stale epoch is permanent, and every other error is retriable.
    ///
    /// An unknown partition is retriable too, because the other broker may have older metadata.
    init(_ code: ErrorCode, of task: MarkerTask) {
        switch code {
        case .none: self = .known(.needless)
        case .invalidProducerEpoch:
            let error = ProducerStateError.staleEpoch(
                task.producer.id, current: .none, found: task.producer.epoch)
            self = .known(.refused(error))
        case .transactionCoordinatorFenced:
            let error = ProducerStateError.staleCoordinator(
                current: -1, found: task.marker.coordinatorEpoch)
            self = .known(.refused(error))
        default: self = .open
        }
    }
}

// MARK: - On the wire

/// Names a marker in a response.
struct MarkerPosition: Hashable {
    let producer: ProducerID
    let partition: TopicPartition
}

extension WriteTxnMarkersRequest {
    /// Puts the partitions of a transaction together.
    init(_ orders: [MarkerOrder]) {
        self.init()
        var positions: [ProducerIdentity: Int] = [:]
        for order in orders {
            let task: MarkerTask = order.task
            let position = positions[task.producer] ?? markers.count
            if position == markers.count {
                positions[task.producer] = position
                markers.append(Markers(task))
            }
            markers[position].add(order)
        }
    }
}

extension WriteTxnMarkersRequest.Markers {
    fileprivate init(_ task: MarkerTask) {
        self.init()
        producerId = task.producer.id.rawValue
        producerEpoch = task.producer.epoch.rawValue
        transactionResult = task.marker.isCommit
        coordinatorEpoch = task.marker.coordinatorEpoch
        transactionVersion = task.transactionVersion
        decidedAt = task.decidedAt.rawValue
    }

    /// Adds a partition; those of a topic come one after the other.
    fileprivate mutating func add(_ order: MarkerOrder) {
        let partition: TopicPartition = order.task.partition
        if topics.last?.name != partition.topic || topics.last?.topicId != order.topicID {
            topics.append(Topics(name: partition.topic, topicId: order.topicID))
        }
        topics[topics.count - 1].partitionIndexes.append(partition.partition.rawValue)
        topics[topics.count - 1].leaderEpochs.append(order.leaderEpoch.rawValue)
    }
}

extension WriteTxnMarkersResponse {
    var codes: [MarkerPosition: ErrorCode] {
        var codes: [MarkerPosition: ErrorCode] = [:]
        for marker in markers {
            for topic in marker.topics {
                for partition in topic.partitions {
                    let place = MarkerPosition(
                        producer: ProducerID(rawValue: marker.producerId),
                        partition: TopicPartition(
                            topic: topic.name,
                            partition: PartitionIndex(rawValue: partition.partitionIndex)))
                    codes[place] = ErrorCode(rawValue: partition.errorCode)
                }
            }
        }
        return codes
    }
}
