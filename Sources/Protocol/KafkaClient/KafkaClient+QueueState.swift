import Bytes
import KafkaMessages
import KafkaProtocol

/// The requests of leaders to the share coordinator; they need CLUSTER_ACTION.
extension KafkaClient {
    /// Reads a share group's state for a partition that ``startOffsets(of:skippingErrors:)`` returned, changing
    /// nothing.
    ///
    /// If the partition has lost records, the state is cut off at the offset where the group's next fetch will resume.
    ///
    /// The coordinator refuses a leader epoch below its own, and stores one above it, which fences leaders. After a
    /// reset, Kafka reports a lower epoch than it requires, so the epoch is raised by one until it is accepted.
    package func state(of group: String, at start: CommittedOffset) throws(ClientError)
        -> QueueState
    {
        try retrying { () throws(ClientError) in
            let (id, broker) = try shareCoordinator(of: group, start.place)
            var request: ReadShareGroupStateRequest = .init(groupId: group, topics: [.init()])
            request.topics[0].topicId = id
            request.topics[0].partitions = [.init()]
            request.topics[0].partitions[0].partition = start.partition
            var epoch = start.leaderEpoch
            while true {
                request.topics[0].partitions[0].leaderEpoch = epoch
                guard
                    let told = try ask(request, of: .broker(broker)).results.first?.partitions.first
                else {
                    throw .malformedAnswer(address: "broker \(broker)", api: .readShareGroupState)
                }
                if told.errorCode == ErrorCode.fencedLeaderEpoch.rawValue,
                    try topic(start.topic, fresh: true).partitions.contains(where: {
                        $0.partitionIndex == start.partition && $0.leaderEpoch > epoch
                    })
                {
                    epoch += 1
                    continue
                }
                try check(told.errorCode, "partition \(start.place)", told.errorMessage)
                let state = QueueState(
                    start: told.startOffset,
                    runs: told.stateBatches.map {
                        QueueState.Run(
                            first: $0.firstOffset, last: $0.lastOffset, state: $0.deliveryState,
                            deliveryCount: $0.deliveryCount)
                    })
                let lossCount = max(told.lossCount, 0)
                let present = try topic(start.topic).partitions.first {
                    $0.partitionIndex == start.partition
                }
                guard state.start >= 0, let present, present.lossCount != lossCount else {
                    return state
                }
                let reach = max(state.start, state.runs.last.map { $0.last &+ 1 } ?? 0)
                let end = try restart(
                    from: Offset(rawValue: reach),
                    of: LogVersion(epoch: LeaderEpoch(rawValue: epoch), lossCount: lossCount),
                    epochs: told.logEpochs, in: start.place)
                return state.shortened(before: end.rawValue)
            }
        }
    }

    /// Replaces the state of a partition, for a group that is new or has no members.
    package func setState(
        _ state: QueueState, of group: String, in partition: PartitionName
    ) throws(ClientError) {
        try setStartOffsets([partition: Offset(rawValue: state.start)], of: group)
        guard !state.runs.isEmpty else { return }
        var part: WriteShareGroupStateRequest.Topics.Partitions = .init(
            partition: partition.index, startOffset: state.start)
        // With -1 the coordinator keeps its epochs.
        part.stateEpoch = -1
        part.leaderEpoch = -1
        part.deliveryCompleteCount = 0
        for run in state.runs {
            part.stateBatches.append(
                WriteShareGroupStateRequest.Topics.Partitions.StateBatches(
                    firstOffset: run.first, lastOffset: run.last, deliveryState: run.state,
                    deliveryCount: run.deliveryCount))
            if run.isDone {
                part.deliveryCompleteCount &+= Int32(clamping: run.last - run.first + 1)
            }
        }
        try retrying { () throws(ClientError) in
            let (id, broker) = try shareCoordinator(of: group, partition)
            var request: WriteShareGroupStateRequest = .init(groupId: group, topics: [.init()])
            request.topics[0].topicId = id
            request.topics[0].partitions = [part]
            for told in try ask(request, of: .broker(broker)).results.first?.partitions ?? [] {
                try check(told.errorCode, "partition \(partition)", told.errorMessage)
            }
        }
    }

    private func shareCoordinator(
        of group: String, _ partition: PartitionName
    ) throws(ClientError) -> (topicID: Uuid, broker: Int32) {
        let id = try topic(partition.topic).topicId
        return (id, try coordinator(of: .shareState, "\(group):\(id):\(partition.index)"))
    }
}
