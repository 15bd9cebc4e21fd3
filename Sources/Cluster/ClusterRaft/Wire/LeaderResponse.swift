import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Raft

/// A topic in a message of the quorum: the metadata log with its only partition.
protocol QuorumTopic {
    associatedtype Partitions: QuorumPartition
    var topicName: String { get set }
    var partitions: [Partitions] { get set }
    init()
}

/// A partition in a message of the quorum.
protocol QuorumPartition {
    var partitionIndex: Int32 { get set }
    init()
}

extension QuorumTopic {
    /// The metadata log with what the message says about its partition.
    init(_ partition: Partitions) {
        self.init()
        topicName = MetadataPartition.topic
        partitions = [partition]
        partitions[0].partitionIndex = MetadataPartition.index
    }
}

extension Array where Element: QuorumTopic {
    /// What the message says about the metadata log; nil if it is about anything else.
    var metadataPartition: Element.Partitions? {
        guard let topic = only, topic.topicName == MetadataPartition.topic,
            let partition = topic.partitions.only,
            partition.partitionIndex == MetadataPartition.index
        else { return nil }
        return partition
    }
}

/// The response to a Vote, BeginQuorumEpoch or EndQuorumEpoch: who leads, as far as the sender knows.
protocol LeaderResponse: ResponseMessage {
    associatedtype Topics: QuorumTopic where Topics.Partitions: LeaderPartition
    associatedtype NodeEndpoints: LeaderAddress
    var errorCode: Int16 { get set }
    var topics: [Topics] { get set }
    var nodeEndpoints: [NodeEndpoints] { get set }
    init()
}

/// The partition in a ``LeaderResponse``.
protocol LeaderPartition: QuorumPartition {
    var errorCode: Int16 { get set }
    var leaderId: Int32 { get set }
    var leaderEpoch: Int32 { get set }
}

/// The leader's address in a ``LeaderResponse``.
protocol LeaderAddress {
    var nodeId: Int32 { get set }
    var host: String { get set }
    var port: UInt16 { get set }
    init()
}

extension LeaderResponse {
    /// A response that contains only this error.
    init(_ code: ErrorCode) {
        self.init()
        errorCode = code.rawValue
    }

    /// Converts a reply; `fill` adds what only this response has.
    init(
        _ reply: RaftReply, from identity: QuorumIdentity,
        _ fill: (inout Topics.Partitions) -> Void = { _ in }
    ) {
        guard let leadership = reply.leadership else {
            self.init(reply.code)
            return
        }
        self.init()
        var partition = Topics.Partitions()
        partition.errorCode = reply.code.rawValue
        partition.leaderId = leadership.leaderID
        partition.leaderEpoch = leadership.epoch.rawValue
        fill(&partition)
        topics = [Topics(partition)]
        guard let address = identity.leaderEndpoint(leadership) else { return }
        var endpoint = NodeEndpoints()
        endpoint.nodeId = leadership.leaderID
        endpoint.host = address.host
        endpoint.port = address.port
        nodeEndpoints = [endpoint]
    }

    /// Converts the response; `content` reads what only this response has.
    func answer(
        for identity: QuorumIdentity, _ content: (Topics.Partitions) -> RaftReply.Content
    ) -> QuorumAnswer {
        if let failure = QuorumAnswer(topLevel: errorCode) { return failure }
        guard let partition = topics.metadataPartition else { return .malformed }
        let address = nodeEndpoints.first { $0.nodeId == partition.leaderId }
        return QuorumAnswer(
            content(partition), errorCode: partition.errorCode,
            leadership: identity.leadership(
                epoch: partition.leaderEpoch, leader: partition.leaderId,
                address: address.map { ($0.host, $0.port) }))
    }
}

// MARK: - The messages

extension VoteRequest.Topics: QuorumTopic {}
extension VoteRequest.Topics.Partitions: QuorumPartition {}
extension VoteResponse: LeaderResponse {}
extension VoteResponse.Topics: QuorumTopic {}
extension VoteResponse.Topics.Partitions: LeaderPartition {}
extension VoteResponse.NodeEndpoints: LeaderAddress {}

extension BeginQuorumEpochRequest.Topics: QuorumTopic {}
extension BeginQuorumEpochRequest.Topics.Partitions: QuorumPartition {}
extension BeginQuorumEpochResponse: LeaderResponse {}
extension BeginQuorumEpochResponse.Topics: QuorumTopic {}
extension BeginQuorumEpochResponse.Topics.Partitions: LeaderPartition {}
extension BeginQuorumEpochResponse.NodeEndpoints: LeaderAddress {}

extension EndQuorumEpochRequest.Topics: QuorumTopic {}
extension EndQuorumEpochRequest.Topics.Partitions: QuorumPartition {}
extension EndQuorumEpochResponse: LeaderResponse {}
extension EndQuorumEpochResponse.Topics: QuorumTopic {}
extension EndQuorumEpochResponse.Topics.Partitions: LeaderPartition {}
extension EndQuorumEpochResponse.NodeEndpoints: LeaderAddress {}
