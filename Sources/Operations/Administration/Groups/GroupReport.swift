package import Encoding
package import KafkaClient

/// A group with its members, and its lag in each partition.
package struct GroupReport {
    package let group: GroupDescription
    /// The partitions that have an offset or an owner.
    package let partitions: [PartitionLag]
    /// The other partitions of their topics.
    private let others: [PartitionLag]
    /// The newest first; nil if the coordinator does not tell them.
    package let rebalances: [GroupRebalance]?

    /// The members that a quota holds back.
    package let throttled: [ThrottledMember]

    /// The total time allowed for finding the lags in seconds, which takes one fetch for each lagging partition.
    private static let agesMs: Int64 = 5000

    /// Describes the group, and waits for the leader of each partition.
    package init(of name: String, by client: KafkaClient) throws(ClientError) {
        let group = try client.describeGroup(name)
        var partitions: [PartitionLag] = []
        for (place, committed) in try Self.positions(of: group, by: client) {
            partitions.append(
                try client.lag(of: committed, topic: place.topic, partition: place.index))
        }
        let poll = try BrokerPoll(client, topics: Set(partitions.map(\.topic)).sorted())
        try self.init(group, partitions, countedBy: poll)
    }

    /// Describes the group without waiting: partitions whose leader does not answer at once get no lag.
    package init(polling name: String, by client: KafkaClient) throws(ClientError) {
        let group = try client.describeGroup(name)
        let positions = try Self.positions(of: group, by: client)
        let poll = try BrokerPoll(client, topics: Set(positions.map(\.place.topic)).sorted())
        let ranges = try poll.ranges(of: positions.map(\.place))
        let wait = Wait(limitMs: Self.agesMs) { _ in }
        let partitions: [PartitionLag] = positions.map { place, committed in
            var lag = PartitionLag(of: place, committed, in: ranges[place])
            guard let records = lag.records, records == 0 || wait.remainingMs > 0
            else { return lag }
            poll.visitLeaders(of: [place]) { _, _ in
                lag.milliseconds = try client.age(of: lag)
            }
            return lag
        }
        try self.init(group, partitions, countedBy: poll)
    }

    private init(_ group: GroupDescription, _ lags: [PartitionLag], countedBy poll: BrokerPoll)
        throws(ClientError)
    {
        let listed = Set(lags.map { PartitionName($0.topic, $0.partition) })
        let rest = Set(lags.map(\.topic)).sorted().flatMap(poll.partitions).filter {
            !listed.contains($0)
        }
        let ranges = try poll.ranges(of: rest)
        let counted = poll.counting([lags, rest.map { PartitionLag(of: $0, nil, in: ranges[$0]) }])
        self.group = group
        partitions = counted[0]
        others = counted[1]
        rebalances = try poll.client.rebalances(of: group)
        throttled = ThrottledMember.all(of: group, by: poll)
    }

    package var progress: GroupProgress { GroupProgress(partitions + others) }

    /// The partitions that have an offset or an owner, in order.
    private static func positions(
        of group: GroupDescription, by client: KafkaClient
    ) throws(ClientError) -> [(place: PartitionName, committed: CommittedOffset?)] {
        var committed: [PartitionName: CommittedOffset] = [:]
        for offset in try client.committedOffsets(of: group.id, isShare: group.isShare) {
            committed[offset.place] = offset
        }
        return Set(committed.keys).union(owners(group).keys).sorted().map { ($0, committed[$0]) }
    }

    /// The members that each partition is assigned to; only a share group has several.
    package static func owners(_ group: GroupDescription) -> [PartitionName: [String]] {
        var owners: [PartitionName: [String]] = [:]
        for member in group.members {
            for topic in member.assignment {
                for partition in topic.partitions {
                    owners[PartitionName(topic.topic, partition), default: []].append(member.id)
                }
            }
        }
        return owners
    }

    /// The lag in records, summed over all partitions; nil if the group has committed no offset.
    package var records: Int64? {
        let known = partitions.filter { $0.end != nil }
        return PartitionLag.total(of: known, assigned: Set(Self.owners(group).keys))
    }

    /// The lag of the partition that is furthest behind.
    package var milliseconds: Int64? { partitions.compactMap(\.milliseconds).max() }

    package var json: JSON {
        let owners = Self.owners(group)
        func row(_ lag: PartitionLag) -> JSON {
            let ids = owners[PartitionName(lag.topic, lag.partition)] ?? []
            return JSON.object(lag.members).with([
                ("metadata", .string(lag.metadata)), ("member", JSON(ids.last)),
            ])
            .with(group.isShare ? [("members", JSON(names: ids))] : [])
        }
        return JSON.object([
            ("group", .string(group.id)), ("type", .string(group.type)),
            ("state", .string(group.state)), ("protocol", .string(group.protocolType)),
            ("assignor", .string(group.assignor)),
            ("epoch", group.epoch.map { JSON($0) } ?? .null),
            ("coordinator", JSON(group.coordinator)),
            ("lag", records.map { JSON($0) } ?? .null),
            ("lagSeconds", milliseconds.map { .double(Double($0) / 1000) } ?? .null),
            ("partitions", .array(partitions.map(row))),
            ("members", .array(group.members.map(json(of:)))),
            ("otherPartitions", .array(others.map(row))),
            ("rebalances", rebalances.map { .array($0.map(json(of:))) } ?? .null),
        ]).with(progress.members)
    }

    private func json(of rebalance: GroupRebalance) -> JSON {
        .object([
            ("timeMs", JSON(rebalance.timeMs)), ("cause", .string(rebalance.cause)),
            ("explanation", .string(rebalance.explanation)), ("member", JSON(rebalance.memberID)),
            ("instance", JSON(rebalance.instanceID)), ("client", JSON(rebalance.clientID)),
            ("host", JSON(rebalance.host)), ("reason", JSON(rebalance.reason)),
        ])
    }

    private func json(of member: GroupDescription.Member) -> JSON {
        let json = JSON.object([
            ("member", .string(member.id)), ("instance", JSON(member.instanceID)),
            ("client", .string(member.clientID)), ("host", .string(member.host)),
            ("type", .string(member.type)),
            ("throttled", throttled.first { $0.id == member.id }?.json ?? .null),
            ("epoch", member.epoch.map { JSON($0) } ?? .null),
            (
                "assignment",
                .array(
                    member.assignment.map { topic in
                        .object([
                            ("topic", .string(topic.topic)),
                            ("partitions", .array(topic.partitions.map { JSON($0) })),
                        ])
                    })
            ),
        ])
        guard let tasks = member.tasks else { return json }
        return json.with([
            ("process", .string(tasks.process)), ("activeTasks", JSON(names: tasks.active)),
            ("standbyTasks", JSON(names: tasks.standby)),
            ("warmupTasks", JSON(names: tasks.warmup)),
        ])
    }
}
