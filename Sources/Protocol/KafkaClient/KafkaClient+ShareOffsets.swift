import KafkaMessages
package import KafkaProtocol

extension KafkaClient {
    /// The start offsets of all partitions that a share group knows; -1 where it has stored none.
    ///
    /// `skippingErrors` leaves out the partitions that the coordinator cannot tell of, such as those without a leader.
    package func startOffsets(
        of group: String, skippingErrors: Bool = false
    ) throws(ClientError) -> [CommittedOffset] {
        try withCoordinator(of: group) { broker throws(ClientError) in
            guard let told = try describeStartOffsets(of: [group], at: broker).first,
                told.errorCode != ErrorCode.groupIdNotFound.rawValue
            else { return [] }
            try checkGroup(told.errorCode, group, told.errorMessage)
            for topic in told.topics where !skippingErrors {
                for part in topic.partitions {
                    try check(part.errorCode, "topic \(topic.topicName)", part.errorMessage)
                }
            }
            return told.offsets
        }
    }

    /// The start offsets of many share groups of one coordinator, without the groups of which it refuses anything.
    package func startOffsets(ofGroups groups: [String], at broker: Int32) throws(ClientError)
        -> [String: [CommittedOffset]]
    {
        var found: [String: [CommittedOffset]] = [:]
        for batch in groups.batches {
            for told in try describeStartOffsets(of: batch, at: broker)
            where told.errorCode == 0
                && told.topics.flatMap(\.partitions).allSatisfy({ $0.errorCode == 0 })
            {
                found[told.groupId] = told.offsets
            }
        }
        return found
    }

    func describeStartOffsets(
        of groups: [String], at broker: Int32
    ) throws(ClientError) -> [DescribeShareGroupOffsetsResponse.Groups] {
        var request = DescribeShareGroupOffsetsRequest()
        request.groups = groups.map { id in
            DescribeShareGroupOffsetsRequest.Groups(groupId: id, topics: nil)
        }
        return try ask(request, of: .broker(broker)).groups
    }

    /// Sets start offsets of a share group that is new or has no members.
    ///
    /// The group forgets which records of these partitions it has delivered and acknowledged.
    package func setStartOffsets(
        _ offsets: [PartitionName: Offset], of group: String
    ) throws(ClientError) {
        var request: AlterShareGroupOffsetsRequest = .init(groupId: group)
        request.topics = Array(offsets.keys).byTopic().map { name, indexes in
            var topic: AlterShareGroupOffsetsRequest.Topics = .init(topicName: name)
            topic.partitions = indexes.map { index in
                AlterShareGroupOffsetsRequest.Topics.Partitions(
                    partitionIndex: index,
                    startOffset: offsets[PartitionName(name, index), default: .zero].rawValue)
            }
            return topic
        }
        try withCoordinator(of: group) { broker throws(ClientError) in
            let response = try ask(request, of: .broker(broker))
            try check(response.errorCode, "group \(group)", response.errorMessage)
            for topic in response.responses {
                for part in topic.partitions {
                    try check(part.errorCode, "topic \(topic.topicName)", part.errorMessage)
                }
            }
        }
    }

    /// Deletes a share group's start offsets; the API works on whole topics, so a subset of partitions is refused.
    func deleteStartOffsets(_ offsets: [CommittedOffset], of group: String) throws(ClientError) {
        let names = Set(offsets.map(\.topic))
        let chosen = Set(offsets.map(\.place))
        for other in try committedOffsets(of: group, isShare: true)
        where names.contains(other.topic) && !chosen.contains(other.place) {
            throw .refused(
                .invalidRequest, subject: "group \(group)",
                message: "the offsets of a share group are deleted for whole topics")
        }
        var request: DeleteShareGroupOffsetsRequest = .init(groupId: group)
        request.topics = names.map { name in
            DeleteShareGroupOffsetsRequest.Topics(topicName: name)
        }
        try withCoordinator(of: group) { broker throws(ClientError) in
            let response = try change(request, by: .broker(broker))
            try checkGroup(response.errorCode, group, response.errorMessage)
            // This is also the answer for a topic whose offsets are deleted already.
            for topic in response.responses
            where topic.errorCode != ErrorCode.unknownTopicOrPartition.rawValue {
                try check(topic.errorCode, "topic \(topic.topicName)", topic.errorMessage)
            }
        }
    }
}

extension DescribeShareGroupOffsetsResponse.Groups {
    /// The start offsets of the partitions that have no error.
    var offsets: [CommittedOffset] {
        var offsets: [CommittedOffset] = []
        for topic in topics {
            for part in topic.partitions where part.errorCode == 0 {
                var offset = CommittedOffset(
                    topic: topic.topicName, partition: part.partitionIndex,
                    offset: Offset(rawValue: part.startOffset))
                offset.lag = part.lag < 0 ? nil : part.lag
                offset.leaderEpoch = part.leaderEpoch
                offsets.append(offset)
            }
        }
        return offsets
    }
}
