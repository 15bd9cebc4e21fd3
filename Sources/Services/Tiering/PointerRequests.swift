import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// Brings new tier pointers to the controller; those that come while a request is under way share the next one.
///
/// Each request waits for a commit, which takes an upload if the metadata is in the store. One request for each
/// partition would block the connection for minutes after a failover.
final class PointerRequests: Sendable {
    private struct State {
        var waiting: [PartitionKey: AlterPartitionRequest.Topics] = [:]
        var isUnderWay: Bool = false
    }

    private let state: Lock<State> = Lock(State())
    private let log: Log

    init(_ log: Log) { self.log = log }

    func send(
        _ proposal: TierCopying.Proposal, of replica: Replica, from broker: BrokerCore,
        now: Timestamp
    ) {
        let partition: AlterPartitionRequest.Topics.Partitions = .init(
            partitionIndex: replica.partition.partition.rawValue,
            leaderEpoch: proposal.leaderEpoch.rawValue, partitionEpoch: replica.partitionEpoch,
            tierPointer: proposal.pointer?.bytes ?? [])
        let topic: AlterPartitionRequest.Topics = .init(
            topicId: replica.topicID, partitions: [partition])
        let isUnderWay: Bool = state.withLock { [topic] state in
            state.waiting[PartitionKey(replica)] = topic
            return exchange(&state.isUnderWay, with: true)
        }
        if !isUnderWay { sendWaiting(from: broker, now: now) }
    }

    private func sendWaiting(from broker: BrokerCore, now: Timestamp?) {
        var request: AlterPartitionRequest = .init(
            brokerId: broker.nodeID, brokerEpoch: broker.epoch)
        while true {
            request.topics = state.withLock { state in
                state.isUnderWay = !state.waiting.isEmpty
                return Array(exchange(&state.waiting, with: [:]).values)
            }
            guard !request.topics.isEmpty else { return }
            guard let now, broker.controller.isActive else { break }
            take(try? broker.controller.alterPartitions(request, now: now).value)
        }
        broker.askController(request) { [weak broker, self] response in
            take(response)
            // This thread must not wait for the metadata log, so it never decides itself.
            if let broker { sendWaiting(from: broker, now: nil) }
        }
    }

    private func take(_ response: AlterPartitionResponse?) {
        guard
            response?.topics.first?.partitions.first?.errorCode
                == ErrorCode.unsupportedVersion.rawValue
        else { return }
        log.warning(
            "cannot copy segments to the object store before all nodes of the cluster support it")
    }
}
