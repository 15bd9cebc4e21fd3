package import Encoding
package import KafkaClient
import KafkaMessages

/// A group in a list, with its offsets.
package struct GroupSummary {
    package let listing: GroupListing
    /// The committed offsets; nil if the coordinator does not return them.
    private let offsets: [CommittedOffset]?
    private let memberCount: Int?
    /// The partitions that its members own.
    private let assigned: Set<PartitionName>
    /// The topics in which it has an offset or an assignment.
    package let topics: Set<String>

    /// The groups that the client may see, by name; with a topic only its readers, and their offsets in it.
    package static func all(reading topic: String?, by poll: BrokerPoll) -> [GroupSummary] {
        var found: [GroupSummary] = []
        poll.visit { broker in
            var listed = try poll.client.groups(at: broker)
            var offsets = try poll.client.committedOffsets(of: listed, at: broker)
            if let topic {
                offsets = offsets.mapValues { $0.filter { $0.topic == topic } }
                listed.removeAll { offsets[$0.id]?.isEmpty ?? true }
            }
            let members = try poll.client.members(of: listed, at: broker)
            found += listed.map { group in
                let assigned = (members[group.id] ?? []).flatMap(\.assignment)
                let read = offsets[group.id].map { $0.map(\.topic) + assigned.map(\.topic) } ?? []
                return GroupSummary(
                    listing: group, offsets: offsets[group.id],
                    memberCount: members[group.id]?.count,
                    assigned: Set(
                        assigned.flatMap { owned in
                            owned.partitions.map { PartitionName(owned.topic, $0) }
                        }),
                    topics: Set(topic.map { [$0] } ?? read))
            }
        }
        return found.sorted { $0.listing.id < $1.listing.id }
    }

    /// Whether a member owns a partition of a topic in which the group has no offset.
    package func readsWithoutOffset(_ topic: String) -> Bool {
        offsets.map { assigned.subtracting($0.map(\.place)).contains { $0.topic == topic } }
            ?? false
    }

    /// Whether it has no members, because it is stopped or its consumers assign their partitions themselves.
    package var isEmpty: Bool { memberCount == 0 }

    /// Returns the partitions of a topic in which it has an offset, and may have records to read.
    package func unreadPartitions(of topic: String, by poll: BrokerPoll) throws(ClientError)
        -> [PartitionLag]
    {
        let own: [CommittedOffset] = (offsets ?? []).filter { $0.topic == topic }
        let ranges = try poll.ranges(of: own.map(\.place))
        return poll.counting([own.map { PartitionLag(of: $0.place, $0, in: ranges[$0.place]) }])[0]
            .filter { $0.backlog?.unread != 0 }
    }

    /// The groups as JSON; `poll` must know the leaders of their topics.
    package static func json(of groups: [GroupSummary], by poll: BrokerPoll) throws(ClientError)
        -> [JSON]
    {
        zip(groups, try lags(of: groups, by: poll)).map { $0.json(with: $1) }
    }

    /// The lag of each group in each partition of its topics; `poll` must know their leaders.
    package static func lags(of groups: [GroupSummary], by poll: BrokerPoll) throws(ClientError)
        -> [[PartitionLag]]
    {
        let ranges = try poll.ranges(of: Set(groups.flatMap(\.topics)).flatMap(poll.partitions))
        let lags: [[PartitionLag]] = groups.map { group in
            let committed = Dictionary((group.offsets ?? []).map { ($0.place, $0) }) { $1 }
            return Set(committed.keys).union(group.topics.flatMap(poll.partitions)).map {
                PartitionLag(of: $0, committed[$0], in: ranges[$0])
            }
        }
        return poll.counting(lags)
    }

    /// Its lag is null if it has no offsets or the end of a partition is unknown.
    private func json(with partitions: [PartitionLag]) -> JSON {
        listing.json.with([
            ("lag", JSON(known: PartitionLag.total(of: partitions, assigned: assigned))),
            ("members", memberCount.map { JSON($0) } ?? .null),
            ("topics", JSON(names: offsets == nil ? nil : topics.sorted())),
        ]).with(GroupProgress(partitions).members)
    }
}

extension GroupListing {
    /// As commands and the HTTP API show it.
    package var json: JSON {
        .object([
            ("group", .string(id)), ("type", .string(type)),
            ("state", .string(state)), ("protocol", .string(protocolType)),
            ("coordinator", JSON(coordinator)),
        ])
    }
}
