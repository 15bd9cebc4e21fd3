package import KafkaMessages
package import KafkaProtocol

/// The leader epoch and the count of losses that a partition had at some time.
package struct LogVersion: Equatable, Sendable {
    package let epoch: LeaderEpoch
    /// How often it may have lost committed records; 0 where the cluster does not count that.
    package let lossCount: Int32

    /// The version of a position that was recorded before losses were counted.
    package static let unknown: LogVersion = LogVersion(epoch: .none, lossCount: 0)

    package init(epoch: LeaderEpoch, lossCount: Int32) {
        self.epoch = epoch
        self.lossCount = lossCount
    }
}

extension KafkaClient {
    /// Asks the leader where a reader should continue after its partition has lost records.
    ///
    /// `epochs` are the leader epochs of the reader's log, if it has recorded them. The result is never greater than
    /// the reader's offset.
    package func restart(
        from offset: Offset, of version: LogVersion, epochs: [EpochStart] = [],
        in partition: PartitionName, currentEpoch: LeaderEpoch = .none
    ) throws(ClientError) -> Offset {
        let asked: OffsetForLeaderEpochRequest.Topics.Partitions = .init(
            partition: partition.index, currentLeaderEpoch: currentEpoch.rawValue,
            leaderEpoch: version.epoch.rawValue, readerOffset: offset.rawValue,
            lossCount: version.lossCount, logEpochs: epochs)
        var request: OffsetForLeaderEpochRequest = .init(replicaId: -1, topics: [.init()])
        request.topics[0].topic = partition.topic
        request.topics[0].partitions = [asked]
        return try withLeader(of: partition.index, topic: partition.topic) {
            [request] broker, _ throws(ClientError) in
            guard let told = try broker.ask(request).topics.first?.partitions.first,
                told.errorCode != 0 || told.endOffset >= 0
            else {
                throw .malformedAnswer(
                    address: broker.address.description, api: .offsetForLeaderEpoch)
            }
            try check(told.errorCode, "partition \(partition)", nil)
            return min(offset, Offset(rawValue: told.endOffset))
        }
    }
}
