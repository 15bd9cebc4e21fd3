import ClusterBroker
import ClusterMetadata
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import Relaying

/// A broker's address in a response to Metadata, or to Fetch or Produce (KIP-951).
protocol NodeEndpoint {
    var nodeId: Int32 { get set }
    var host: String { get set }
    var port: Int32 { get set }
    var rack: String? { get set }

    init()
}

extension NodeEndpoint {
    init(_ address: NodeAddress) {
        self.init()
        nodeId = address.id
        host = address.host
        port = address.port
        rack = address.rack
    }
}

extension FetchResponse.NodeEndpoints: NodeEndpoint {}
extension MetadataResponse.Brokers: NodeEndpoint {}
extension ProduceResponse.NodeEndpoints: NodeEndpoint {}

extension RequestContext {
    /// Names the current leader if `error` means that the client's metadata is outdated, and adds its address, once.
    ///
    /// For a diskless partition that may be a virtual broker.
    func leader<Endpoint: NodeEndpoint>(
        after error: ErrorCode, _ topic: RequestedTopic, _ partition: Int32,
        addingTo endpoints: inout [Endpoint]
    ) -> (id: Int32, epoch: LeaderEpoch)? {
        guard error == .notLeaderOrFollower || error == .fencedLeaderEpoch,
            case .success(let topic) = loop.find(topic),
            let leader = leader(after: error, topic, partition)
        else { return nil }
        guard var address = image.brokers[leader.id].flatMap(address(of:)) else { return leader }
        if topic.isRelayable {
            let virtualBrokers: VirtualBrokers? = VirtualBrokers(for: [address], in: self)
            address =
                virtualBrokers?.address(of: leader.id, for: partition, of: topic.id) ?? address
        }
        if !endpoints.contains(where: { $0.nodeId == address.id }) {
            endpoints.append(Endpoint(address))
        }
        return (address.id, leader.epoch)
    }

    private func leader(after error: ErrorCode, _ topic: TopicImage, _ partition: Int32)
        -> (id: Int32, epoch: LeaderEpoch)?
    {
        // With a hint, librdkafka would not ask for the metadata that has the new partitions.
        guard topic.scaling == nil, let image = topic.anyPartition(partition) else { return nil }
        // Another broker, or else the replica, knows of a new leader before the loops get the image.
        let successor: LeadershipDoubt.Successor? =
            broker.doubt.successors[PartitionKey(topic: topic.id, partition: partition)]
            ?? broker.replica(of: topic.id, partition)?.successor
        if let successor, successor.epoch > image.leaderEpoch { return successor }
        // During a replay, a hint at this very broker would make clients retry without a pause.
        guard image.leadsAtOnce || image.leader != broker.nodeID || error == .fencedLeaderEpoch
        else { return nil }
        return (image.leader, image.leaderEpoch)
    }
}
