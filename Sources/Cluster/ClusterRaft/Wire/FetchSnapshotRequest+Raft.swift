import Bytes
import ClusterMetadata
package import ClusterPeers
package import KafkaMessages
package import KafkaProtocol
package import Raft

/// The fetches of a snapshot of the metadata log (KIP-630).
extension FetchSnapshotRequest: QuorumRequest {
    // MARK: Incoming

    package func raftRequest(
        for identity: QuorumIdentity
    ) throws(QuorumRefusal<FetchSnapshotResponse>) -> RaftRequest {
        try check(clusterId, for: identity)
        guard let topic = topics.only, let partition = topic.partitions.only else {
            throw refusal(.invalidRequest)
        }
        guard topic.name == MetadataPartition.topic, partition.partition == MetadataPartition.index
        else {
            throw QuorumRefusal(response: .unknown(topic.name, partition.partition))
        }
        return .fetchSnapshot(
            LogPosition(
                epoch: Epoch(rawValue: partition.snapshotId.epoch),
                offset: LogOffset(rawValue: partition.snapshotId.endOffset)),
            from: partition.position,
            by: replicaId < 0
                ? nil : ReplicaKey(replicaId, directory: partition.replicaDirectoryId),
            epoch: Epoch(rawValue: partition.currentLeaderEpoch))
    }

    /// As ``QuorumRequest/response(_:from:)``; the caller adds the bytes with
    /// ``KafkaMessages/FetchSnapshotResponse/setBytes(_:fileSize:)``.
    package static func response(
        _ reply: RaftReply, from identity: QuorumIdentity
    ) -> FetchSnapshotResponse {
        guard let leadership = reply.leadership else { return refusal(reply.code) }
        var partition: FetchSnapshotResponse.Topics.Partitions = .init(
            index: MetadataPartition.index, errorCode: reply.code.rawValue)
        partition.currentLeader.leaderId = leadership.leaderID
        partition.currentLeader.leaderEpoch = leadership.epoch.rawValue
        if case .chunk(let chunk) = reply.content {
            partition.snapshotId.epoch = chunk.snapshot.epoch.rawValue
            partition.snapshotId.endOffset = chunk.snapshot.offset.rawValue
            partition.position = chunk.position
            partition.size = chunk.size
        }
        let topic: FetchSnapshotResponse.Topics = .init(
            name: MetadataPartition.topic, partitions: [partition])
        var response: FetchSnapshotResponse = .init(topics: [topic])
        if let address = identity.leaderEndpoint(leadership) {
            response.nodeEndpoints = [
                FetchSnapshotResponse.NodeEndpoints(
                    nodeId: leadership.leaderID, host: address.host, port: address.port)
            ]
        }
        return response
    }

    package static func refusal(_ code: ErrorCode) -> FetchSnapshotResponse {
        FetchSnapshotResponse(errorCode: code.rawValue)
    }

    // MARK: Outgoing

    init(
        _ snapshot: LogPosition, from position: Int64, by replica: ReplicaKey?, epoch: Epoch,
        _ identity: QuorumIdentity
    ) {
        self.init()
        var partition: Topics.Partitions = .init(
            partition: MetadataPartition.index, currentLeaderEpoch: epoch.rawValue)
        partition.snapshotId.epoch = snapshot.epoch.rawValue
        partition.snapshotId.endOffset = snapshot.offset.rawValue
        partition.position = position
        partition.replicaDirectoryId = replica?.directoryUuid ?? .zero
        let topic: Topics = .init(name: MetadataPartition.topic, partitions: [partition])
        clusterId = identity.clusterID
        replicaId = replica?.id.rawValue ?? -1
        maxBytes = FetchRequest.maxQuorumFetchBytes
        topics = [topic]
    }

    package static func answer(
        _ reply: PeerReply<FetchSnapshotResponse>, to request: RaftRequest,
        for identity: QuorumIdentity
    ) -> QuorumAnswer {
        let response = reply.response
        if let failure = QuorumAnswer(topLevel: response.errorCode) { return failure }
        guard let topic = response.topics.only, topic.name == MetadataPartition.topic,
            let partition = topic.partitions.only, partition.index == MetadataPartition.index
        else { return .malformed }
        let leader = partition.currentLeader
        let address = response.nodeEndpoints.first { $0.nodeId == leader.leaderId }
        let leadership = identity.leadership(
            epoch: leader.leaderEpoch, leader: leader.leaderId,
            address: address.map { ($0.host, $0.port) })
        let bytes = reply.bytes(of: partition.unalignedRecords)
        return QuorumAnswer(
            partition.content(byteCount: Int64(bytes.count)), errorCode: partition.errorCode,
            leadership: leadership, payload: Array(bytes))
    }
}

extension FetchSnapshotResponse {
    /// Adds bytes of the snapshot; `fileSize` is the size of the whole file.
    package mutating func setBytes(_ bytes: Records, fileSize: Int64) {
        topics[0].partitions[0].unalignedRecords = bytes
        topics[0].partitions[0].size = fileSize
    }

    /// The response to a request for another partition.
    fileprivate static func unknown(_ name: String, _ index: Int32) -> FetchSnapshotResponse {
        let partition: Topics.Partitions = .init(
            index: index, errorCode: ErrorCode.unknownTopicOrPartition.rawValue)
        let topic: Topics = .init(name: name, partitions: [partition])
        return FetchSnapshotResponse(topics: [topic])
    }
}

extension FetchSnapshotResponse.Topics.Partitions {
    /// Reads the chunk.
    ///
    /// A leader that no longer has the snapshot may send a negative id instead of an error.
    fileprivate func content(byteCount: Int64) -> RaftReply.Content {
        guard snapshotId.epoch >= 0, snapshotId.endOffset >= 0 else {
            return .rejected(.snapshotNotFound)
        }
        guard position >= 0, position <= size, byteCount <= size - position else {
            return .rejected(.invalid)
        }
        let snapshot = LogPosition(
            epoch: Epoch(rawValue: snapshotId.epoch),
            offset: LogOffset(rawValue: snapshotId.endOffset))
        return .chunk(
            SnapshotChunk(snapshot: snapshot, position: position, count: byteCount, size: size))
    }
}
