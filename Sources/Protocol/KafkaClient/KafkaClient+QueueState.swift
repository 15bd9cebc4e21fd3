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
            var request: ReadShareGroupStateRequest = .init(group, start, topicID: id)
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
                let state: QueueState = QueueState(told)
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

    /// Reads the states of many share groups at once, without those that need more than one plain request.
    package func states(at starts: [String: [CommittedOffset]]) throws(ClientError) -> [String:
        [PartitionName: QueueState]]
    {
        var wanted: [String: (request: ReadShareGroupStateRequest, place: PartitionName)] = [:]
        for (group, starts) in starts {
            for start in starts {
                let id: Uuid = try topic(start.topic).topicId
                wanted[Self.key(group, id, start.partition)] = (
                    ReadShareGroupStateRequest(group, start, topicID: id), start.place
                )
            }
        }
        var found: [String: [PartitionName: QueueState]] = [:]
        for (broker, keys) in try coordinators(of: .shareState, Array(wanted.keys)) {
            let asked: [(request: ReadShareGroupStateRequest, place: PartitionName)] =
                keys.compactMap { wanted[$0] }
            let responses: [ReadShareGroupStateResponse] = try ask(
                each: asked.map(\.request), of: .broker(broker))
            for ((request, place), response) in zip(asked, responses) {
                guard let told = response.results.first?.partitions.first, told.errorCode == 0,
                    try topic(place.topic).partitions.contains(where: {
                        $0.partitionIndex == place.index && $0.lossCount == max(told.lossCount, 0)
                    })
                else { continue }
                found[request.groupId, default: [:]][place] = QueueState(told)
            }
        }
        return found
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
        return (id, try coordinator(of: .shareState, Self.key(group, id, partition.index)))
    }

    private static func key(_ group: String, _ topicID: Uuid, _ index: Int32) -> String {
        "\(group):\(topicID):\(index)"
    }
}

extension ReadShareGroupStateRequest {
    fileprivate init(_ group: String, _ start: CommittedOffset, topicID: Uuid) {
        self.init(groupId: group, topics: [.init()])
        topics[0].topicId = topicID
        topics[0].partitions = [.init()]
        topics[0].partitions[0].partition = start.partition
        topics[0].partitions[0].leaderEpoch = start.leaderEpoch
    }
}

extension QueueState {
    fileprivate init(_ told: ReadShareGroupStateResponse.Results.Partitions) {
        self.init(
            start: told.startOffset,
            runs: told.stateBatches.map {
                QueueState.Run(
                    first: $0.firstOffset, last: $0.lastOffset, state: $0.deliveryState,
                    deliveryCount: $0.deliveryCount)
            })
    }
}
