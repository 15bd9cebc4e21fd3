import Bytes
import ClusterBroker
import ClusterMetadata
import KafkaProtocol

/// Which brokers a client can reach, computed once for all partitions of a response.
///
/// With 100,000 partitions, the reference counting of a lookup in the image for each would be noticeable.
struct BrokerReach {
    /// For each unfenced broker, whether it has an endpoint on the client's listener.
    private let live: [Int32: Bool]
    private let successors: [PartitionKey: LeadershipDoubt.Successor]
    private let unreachable: ErrorCode
    /// Whether the answer leaves out offline replicas, as version 0 of Metadata does (M-6).
    let hidesOffline: Bool

    init(in context: RequestContext) {
        let listener = context.connection.listener
        live = context.image.brokers.filter { !$0.value.isFenced }
            .mapValues { $0.endpoint(named: listener) != nil }
        successors = context.broker.doubt.successors
        unreachable = context.version >= 6 ? .listenerNotFound : .leaderNotAvailable
        hidesOffline = context.version == 0
    }

    /// The leader of a partition: that of the image, unless another broker has told this one of a newer epoch.
    func leader(of index: Int32, _ partition: PartitionImage, in topic: Uuid)
        -> (id: Int32, epoch: LeaderEpoch)
    {
        guard let successor = successors[PartitionKey(topic: topic, partition: index)],
            successor.epoch > partition.leaderEpoch
        else { return (partition.leader, partition.leaderEpoch) }
        return successor
    }

    /// Why this client cannot reach the leader: there is none (M-6), or not on its listener (M-7).
    func validationError(about leader: Int32) -> ErrorCode? {
        guard let isReachable = live[leader] else { return .leaderNotAvailable }
        return isReachable ? nil : unreachable
    }

    /// The replicas whose brokers are fenced, unregistered, or without an endpoint on the client's listener.
    func offlineReplicas(of partition: PartitionImage) -> [Int32] {
        partition.replicas.filter { live[$0] != true }
    }
}
