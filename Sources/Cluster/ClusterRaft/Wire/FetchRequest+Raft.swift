import Bytes
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
package import Raft

/// The fetches of the metadata log (KIP-595).
extension FetchRequest: QuorumRequest {
    /// The most bytes that a node fetches at once, as in Kafka.
    package static let maxQuorumFetchBytes: Int32 = 8 << 20

    // MARK: Incoming

    package func raftRequest(
        for identity: QuorumIdentity
    ) throws(QuorumRefusal<FetchResponse>) -> RaftRequest {
        try check(clusterId, for: identity)
        guard maxWaitMs >= 0, let topic = topics.only, topic.isMetadata,
            let partition = topic.partitions.only, partition.partition == MetadataPartition.index
        else { throw refusal(.invalidRequest) }
        // From version 15 on the replica's id has another place.
        let replica = replicaId >= 0 ? replicaId : replicaState.replicaId
        return .fetch(
            RaftRequest.Fetch(
                epoch: Epoch(rawValue: partition.currentLeaderEpoch),
                replica: replica < 0
                    ? nil : ReplicaKey(replica, directory: partition.replicaDirectoryId),
                log: LogPosition(
                    epoch: Epoch(rawValue: partition.lastFetchedEpoch),
                    offset: LogOffset(rawValue: partition.fetchOffset)),
                highWatermark: LogOffset(rawValue: partition.highWatermark),
                waitMs: Int64(maxWaitMs)))
    }

    /// As ``QuorumRequest/response(_:from:)``; the caller adds the records with
    /// ``KafkaMessages/FetchResponse/setRecords(_:logStart:)``.
    package static func response(_ reply: RaftReply, from identity: QuorumIdentity) -> FetchResponse
    {
        guard let leadership = reply.leadership else { return refusal(reply.code) }
        var partition = FetchResponse.Responses.Partitions()
        partition.partitionIndex = MetadataPartition.index
        partition.errorCode = reply.code.rawValue
        partition.highWatermark = -1
        partition.currentLeader.leaderId = leadership.leaderID
        partition.currentLeader.leaderEpoch = leadership.epoch.rawValue
        switch reply.content {
        case .records(let records):
            partition.highWatermark = records.highWatermark?.rawValue ?? -1
        case .diverging(let position):
            partition.divergingEpoch.epoch = position.epoch.rawValue
            partition.divergingEpoch.endOffset = position.offset.rawValue
        case .snapshot(let position):
            partition.snapshotId.epoch = position.epoch.rawValue
            partition.snapshotId.endOffset = position.offset.rawValue
        case .rejected, .done, .vote, .chunk, .versions: break
        }
        var topic = FetchResponse.Responses()
        topic.topic = MetadataPartition.topic
        topic.topicId = MetadataPartition.topicID
        topic.partitions = [partition]
        var response = FetchResponse()
        response.responses = [topic]
        if let address = identity.leaderEndpoint(leadership) {
            var endpoint = FetchResponse.NodeEndpoints()
            endpoint.nodeId = leadership.leaderID
            endpoint.host = address.host
            endpoint.port = Int32(address.port)
            response.nodeEndpoints = [endpoint]
        }
        return response
    }

    package static func refusal(_ code: ErrorCode) -> FetchResponse {
        var response = FetchResponse()
        response.errorCode = code.rawValue
        return response
    }

    // MARK: Outgoing

    package init(_ fetch: RaftRequest.Fetch, from identity: QuorumIdentity) {
        self.init()
        var partition = Topics.Partitions()
        partition.partition = MetadataPartition.index
        partition.currentLeaderEpoch = fetch.epoch.rawValue
        partition.fetchOffset = fetch.log.offset.rawValue
        partition.lastFetchedEpoch = fetch.log.epoch.rawValue
        partition.replicaDirectoryId = fetch.replica?.directoryUuid ?? .zero
        partition.highWatermark = fetch.highWatermark.rawValue
        var topic = Topics()
        topic.topic = MetadataPartition.topic
        topic.topicId = MetadataPartition.topicID
        topic.partitions = [partition]
        clusterId = identity.clusterID
        replicaId = fetch.replica?.id.rawValue ?? -1
        replicaState.replicaId = replicaId
        maxWaitMs = Int32(clamping: fetch.waitMs)
        maxBytes = Self.maxQuorumFetchBytes
        topics = [topic]
    }
}

extension FetchRequest.Topics {
    /// Whether this is the metadata log; up to version 12 a topic has a name instead of an id.
    fileprivate var isMetadata: Bool {
        topicId.isZero ? topic == MetadataPartition.topic : topicId == MetadataPartition.topicID
    }
}

extension FetchResponse {
    /// Adds the records of a reply of the quorum, and the start of the leader's log.
    package mutating func setRecords(_ records: Records, logStart: LogOffset) {
        responses[0].partitions[0].records = records
        responses[0].partitions[0].logStartOffset = logStart.rawValue
    }
}
