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
        var partition: FetchResponse.Responses.Partitions = .init(
            partitionIndex: MetadataPartition.index, errorCode: reply.code.rawValue,
            highWatermark: -1)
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
        let topic: FetchResponse.Responses = .init(
            topic: MetadataPartition.topic, topicId: MetadataPartition.topicID,
            partitions: [partition])
        var response: FetchResponse = .init(responses: [topic])
        if let address = identity.leaderEndpoint(leadership) {
            response.nodeEndpoints = [
                FetchResponse.NodeEndpoints(
                    nodeId: leadership.leaderID, host: address.host, port: Int32(address.port))
            ]
        }
        return response
    }

    package static func refusal(_ code: ErrorCode) -> FetchResponse {
        FetchResponse(errorCode: code.rawValue)
    }

    // MARK: Outgoing

    package init(_ fetch: RaftRequest.Fetch, from identity: QuorumIdentity) {
        self.init()
        let partition: Topics.Partitions = .init(
            partition: MetadataPartition.index, currentLeaderEpoch: fetch.epoch.rawValue,
            fetchOffset: fetch.log.offset.rawValue, lastFetchedEpoch: fetch.log.epoch.rawValue,
            replicaDirectoryId: fetch.replica?.directoryUuid ?? .zero,
            highWatermark: fetch.highWatermark.rawValue)
        let topic: Topics = .init(
            topic: MetadataPartition.topic, topicId: MetadataPartition.topicID,
            partitions: [partition])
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
