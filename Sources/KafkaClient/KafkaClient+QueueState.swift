import Bytes
import KafkaMessages
import KafkaProtocol

/// The requests of leaders to the share coordinator; they need CLUSTER_ACTION.
extension KafkaClient {
    /// Reads the state of a partition that ``startOffsets(of:skippingErrors:)`` has told of, and changes nothing.
    ///
    /// The coordinator refuses a leader epoch below its own, and stores one above it, which fences leaders. After a reset
    /// Kafka tells a lower epoch than it demands, so the epochs are tried upwards.
    package func state(of group: String, at start: CommittedOffset) throws(ClientError)
        -> QueueState
    {
        try retrying { () throws(ClientError) in
            let (id, broker) = try shareCoordinator(of: group, start.place)
            var request = ReadShareGroupStateRequest()
            (request.groupId, request.topics) = (group, [.init()])
            (request.topics[0].topicId, request.topics[0].partitions) = (id, [.init()])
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
                return QueueState(
                    start: told.startOffset,
                    runs: told.stateBatches.map {
                        QueueState.Run(
                            first: $0.firstOffset, last: $0.lastOffset, state: $0.deliveryState,
                            deliveryCount: $0.deliveryCount)
                    })
            }
        }
    }

    /// Replaces the state of a partition, for a group that is new or has no members.
    package func setState(
        _ state: QueueState, of group: String, in partition: PartitionName
    ) throws(ClientError) {
        try setStartOffsets([partition: Offset(rawValue: state.start)], of: group)
        guard !state.runs.isEmpty else { return }
        var part = WriteShareGroupStateRequest.Topics.Partitions()
        (part.partition, part.startOffset) = (partition.index, state.start)
        // With -1 the coordinator keeps its epochs.
        (part.stateEpoch, part.leaderEpoch, part.deliveryCompleteCount) = (-1, -1, 0)
        for run in state.runs {
            var batch = WriteShareGroupStateRequest.Topics.Partitions.StateBatches()
            (batch.firstOffset, batch.lastOffset) = (run.first, run.last)
            (batch.deliveryState, batch.deliveryCount) = (run.state, run.deliveryCount)
            part.stateBatches.append(batch)
            if run.isDone {
                part.deliveryCompleteCount &+= Int32(clamping: run.last - run.first + 1)
            }
        }
        try retrying { () throws(ClientError) in
            let (id, broker) = try shareCoordinator(of: group, partition)
            var request = WriteShareGroupStateRequest()
            (request.groupId, request.topics) = (group, [.init()])
            (request.topics[0].topicId, request.topics[0].partitions) = (id, [part])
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
