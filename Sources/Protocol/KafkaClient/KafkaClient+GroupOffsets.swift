import KafkaMessages
package import KafkaProtocol

/// The offset that a group has committed for a partition, or the start offset of a share group.
package struct CommittedOffset: Equatable, Sendable {
    package let topic: String
    package let partition: Int32
    package let offset: Offset
    /// The text that the consumer stored with the offset.
    package let metadata: String
    /// How many records from here on a share group is not done with, if its coordinator tells.
    package var lag: Int64?
    /// That of the leader which last read the state of a share group.
    var leaderEpoch: Int32 = -1

    /// The partition that it is for.
    package var place: PartitionName { PartitionName(topic, partition) }

    package init(topic: String, partition: Int32, offset: Offset, metadata: String = "") {
        self.topic = topic
        self.partition = partition
        self.offset = offset
        self.metadata = metadata
    }
}

/// The identity of a member in one generation of its group.
package struct GroupMembership: Equatable, Sendable {
    /// Empty until the coordinator has given one.
    package var id = ""
    package var generation: Int32 = -1

    package init() {}
}

extension KafkaClient {
    /// The versions that name topics by their names.
    private static let newestByName: Int16 = 9

    /// All offsets that a group has committed, by topic and partition; `withUnset` includes those of -1.
    package func committedOffsets(of group: String, isShare: Bool = false, withUnset: Bool = false)
        throws(ClientError)
        -> [CommittedOffset]
    {
        let wanted: OffsetFetchRequest.Groups = .init(groupId: group, topics: nil)
        let request: OffsetFetchRequest = .init(groupId: group, topics: nil, groups: [wanted])
        let offsets = try withCoordinator(of: group) { broker throws(ClientError) in
            if isShare { return try startOffsets(of: group, skippingErrors: true) }
            let response = try ask(request, of: .broker(broker), atMost: Self.newestByName)
            guard let found = response.groups.first else {
                try checkGroup(response.errorCode, group, nil)
                return response.topics.flatMap(Self.offsets)
            }
            try checkGroup(found.errorCode, group, nil)
            return found.topics.flatMap(Self.offsets)
        }
        return offsets.filter { withUnset || $0.offset >= .zero }.sorted {
            ($0.topic, $0.partition) < ($1.topic, $1.partition)
        }
    }

    /// The offsets of many groups of one coordinator (KIP-709), without the groups that it refuses.
    package func committedOffsets(
        of groups: [GroupListing], at broker: Int32
    ) throws(ClientError) -> [String: [CommittedOffset]] {
        var found: [String: [CommittedOffset]] = [:]
        for batch in groups.filter(\.isShare).map(\.id).batches {
            for group in try describeStartOffsets(of: batch, at: broker) where group.errorCode == 0
            {
                found[group.groupId] = group.offsets.filter { $0.offset >= .zero }
            }
        }
        let others: [String] = groups.filter { !$0.isShare }.map(\.id)
        return found.merging(try committedOffsets(ofGroups: others, at: broker)) { $1 }
    }

    /// The offsets of groups that are no share groups; a broker that takes one group in a request gets them pipelined.
    package func committedOffsets(ofGroups groups: [String], at broker: Int32) throws(ClientError)
        -> [String: [CommittedOffset]]
    {
        guard !groups.isEmpty else { return [:] }
        let version: Int16? = try retrying { () throws(ClientError) in
            try connection(to: .broker(broker)).version(of: OffsetFetchRequest.self)
        }
        let batches: [[String]] = version ?? 0 >= 8 ? groups.batches : groups.map { [$0] }
        let requests: [OffsetFetchRequest] = batches.map { batch in
            OffsetFetchRequest(
                groupId: batch[0], topics: nil,
                groups: batch.map { OffsetFetchRequest.Groups(groupId: $0, topics: nil) })
        }
        let responses: [OffsetFetchResponse] = try ask(
            each: requests, of: .broker(broker), atMost: Self.newestByName)
        var found: [String: [CommittedOffset]] = [:]
        for (batch, response) in zip(batches, responses) {
            if version ?? 0 < 8, response.errorCode == 0 {
                found[batch[0]] = response.topics.flatMap(Self.offsets)
            }
            for group in response.groups where group.errorCode == 0 {
                found[group.groupId] = group.topics.flatMap(Self.offsets)
            }
        }
        return found.mapValues { $0.filter { $0.offset >= .zero } }
    }

    /// Commits offsets for a group: as one of its members, or from outside if it has none.
    package func commit(
        _ offsets: [PartitionName: Offset], for group: String, as member: GroupMembership? = nil
    ) throws(ClientError) {
        let committed = offsets.map { partition, offset in
            CommittedOffset(topic: partition.topic, partition: partition.index, offset: offset)
        }
        try commit(committed, for: group, as: member)
    }

    /// Commits offsets for a group, with the texts that consumers store beside them.
    ///
    /// With `retentionMs` they expire after that time, and not after the brokers' `offsets.retention.minutes`.
    package func commit(
        _ offsets: [CommittedOffset], for group: String, as member: GroupMembership? = nil,
        retentionMs: Int64? = nil
    ) throws(ClientError) {
        var request: OffsetCommitRequest = Self.request(committing: offsets, for: group)
        request.retentionTimeMs = retentionMs ?? -1
        // Later versions have no retention (KIP-211).
        let version: Int16 = retentionMs == nil ? Self.newestByName : 4
        if let member {
            request.memberId = member.id
            request.generationIdOrMemberEpoch = member.generation
        }
        try withCoordinator(of: group) { broker throws(ClientError) in
            let response = try ask(request, of: .broker(broker), atMost: version)
            for topic in response.topics {
                for partition in topic.partitions {
                    let index = partition.partitionIndex
                    try check(
                        partition.errorCode, "partition \(index) of \(topic.name)", nil)
                }
            }
        }
    }

    /// Commits for many groups of one coordinator, from outside, and returns the groups that have taken all their offsets.
    package func commit(
        each offsets: [(group: String, offsets: [CommittedOffset])], at broker: Int32
    )
        throws(ClientError) -> [String]
    {
        let responses: [OffsetCommitResponse] = try ask(
            each: offsets.map { Self.request(committing: $1, for: $0) }, of: .broker(broker),
            atMost: Self.newestByName)
        return zip(offsets, responses).filter { _, response in
            response.topics.flatMap(\.partitions).allSatisfy { $0.errorCode == 0 }
        }.map(\.0.group)
    }

    private static func request(committing offsets: [CommittedOffset], for group: String)
        -> OffsetCommitRequest
    {
        var request: OffsetCommitRequest = .init(groupId: group)
        let topics = Dictionary(grouping: offsets, by: \.topic).sorted { $0.key < $1.key }
        request.topics = topics.map { name, offsets in
            var topic: OffsetCommitRequest.Topics = .init(name: name)
            topic.partitions = offsets.map { offset in
                OffsetCommitRequest.Topics.Partitions(
                    partitionIndex: offset.partition, committedOffset: offset.offset.rawValue,
                    committedMetadata: offset.metadata)
            }
            return topic
        }
        return request
    }

    /// Deletes offsets of a group; the offsets of topics that its members subscribe to cannot be deleted.
    package func deleteOffsets(
        _ offsets: [CommittedOffset], of group: String, isShare: Bool
    ) throws(ClientError) {
        if isShare { return try deleteStartOffsets(offsets, of: group) }
        var request: OffsetDeleteRequest = .init(groupId: group)
        request.topics = offsets.map { PartitionName($0.topic, $0.partition) }.byTopic()
            .map { group in
                var topic: OffsetDeleteRequest.Topics = .init(name: group.topic)
                topic.partitions = group.partitions.map { index in
                    OffsetDeleteRequest.Topics.Partitions(partitionIndex: index)
                }
                return topic
            }
        try withCoordinator(of: group) { broker throws(ClientError) in
            let response = try change(request, by: .broker(broker))
            if response.errorCode == ErrorCode.groupIdNotFound.rawValue, mayBeDone { return }
            try checkGroup(response.errorCode, group, nil)
            for topic in response.topics {
                for partition in topic.partitions {
                    let index = partition.partitionIndex
                    try check(
                        partition.errorCode, "partition \(index) of \(topic.name)", nil)
                }
            }
        }
    }

    private static func offsets(_ topic: OffsetFetchResponse.Topics) -> [CommittedOffset] {
        topic.partitions.map { partition in
            CommittedOffset(
                topic: topic.name, partition: partition.partitionIndex,
                offset: Offset(rawValue: partition.committedOffset),
                metadata: partition.metadata ?? "")
        }
    }

    private static func offsets(_ topic: OffsetFetchResponse.Groups.Topics) -> [CommittedOffset] {
        topic.partitions.map { partition in
            CommittedOffset(
                topic: topic.name, partition: partition.partitionIndex,
                offset: Offset(rawValue: partition.committedOffset),
                metadata: partition.metadata ?? "")
        }
    }
}
