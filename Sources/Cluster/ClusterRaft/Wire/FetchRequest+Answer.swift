import Bytes
import ClusterMetadata
package import ClusterPeers
package import KafkaMessages
package import Raft

/// The leader's response to a fetch of the metadata log.
extension FetchRequest {
    package static func answer(
        _ reply: PeerReply<FetchResponse>, to request: RaftRequest, for identity: QuorumIdentity
    ) -> QuorumAnswer {
        let response = reply.response
        if let failure = QuorumAnswer(topLevel: response.errorCode) { return failure }
        guard let topic = response.responses.only, topic.isMetadata,
            let partition = topic.partitions.only,
            partition.partitionIndex == MetadataPartition.index, case .fetch(let fetch) = request
        else { return .malformed }
        let leader = partition.currentLeader
        let endpoint = response.nodeEndpoints.first { $0.nodeId == leader.leaderId }
        let address = endpoint.flatMap { endpoint in
            UInt16(exactly: endpoint.port).map { (endpoint.host, $0) }
        }
        let leadership = identity.leadership(
            epoch: leader.leaderEpoch, leader: leader.leaderId, address: address)
        guard let (content, payload) = partition.content(from: fetch.log.offset, in: reply) else {
            return .reply(RaftReply(.rejected(.invalid), leadership: leadership), payload: [])
        }
        return QuorumAnswer(
            content, errorCode: partition.errorCode, leadership: leadership, payload: payload)
    }
}

extension FetchResponse.Responses {
    fileprivate var isMetadata: Bool {
        topicId.isZero ? topic == MetadataPartition.topic : topicId == MetadataPartition.topicID
    }
}

extension FetchResponse.Responses.Partitions {
    /// Reads what the leader says about the log; nil if it makes no sense.
    ///
    /// The payload is the complete record batches.
    fileprivate func content(
        from start: LogOffset, in reply: PeerReply<FetchResponse>
    ) -> (RaftReply.Content, [UInt8])? {
        if divergingEpoch.epoch >= 0 {
            return position(divergingEpoch.epoch, divergingEpoch.endOffset)
                .map { (.diverging($0), []) }
        }
        if snapshotId.epoch >= 0 || snapshotId.endOffset >= 0 {
            return position(snapshotId.epoch, snapshotId.endOffset).map { (.snapshot($0), []) }
        }
        let bytes = reply.bytes(of: records)
        guard let (batches, byteCount) = try? LogBatch.read(from: unsafe bytes.span.bytes) else {
            return nil
        }
        let range = RecordRange(
            range: start..<max(start, batches.last?.end ?? start), batches: batches,
            highWatermark: highWatermark < 0 ? nil : LogOffset(rawValue: highWatermark))
        return (.records(range), Array(bytes.prefix(byteCount)))
    }

    private func position(_ epoch: Int32, _ end: Int64) -> LogPosition? {
        guard epoch >= 0, end >= 0 else { return nil }
        return LogPosition(epoch: Epoch(rawValue: epoch), offset: LogOffset(rawValue: end))
    }
}
