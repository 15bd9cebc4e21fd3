import Administration
import Commands
import KafkaClient
import KafkaMessages
import Syscalls

/// Says what a group still lacks, as the end of a sentence about it; nil means nothing.
struct GroupGoal {
    let group: String
    /// The topics that it must read, beside those that it has.
    let topics: [String]
    let client: KafkaClient

    private struct Reader: Hashable {
        let clientID: String
        let partition: PartitionName
    }

    /// The protocols of groups whose members are given partitions.
    private static let consuming: Set<String> = ["consumer", "share", "streams"]

    /// A `count` of nil asks for at least one member.
    func lack(ofMembers count: Int?) throws -> String? {
        let described: GroupDescription = try client.describeGroup(group)
        let found: Int = described.members.count
        guard count.map({ found == $0 }) ?? (found > 0) else {
            return "has \(Count.of(found, "member"))" + (count.map { " instead of \($0)" } ?? "")
        }
        guard found > 0 else { return nil }
        guard described.state == "Stable" else { return "is in the state \(described.state)" }
        guard Self.consuming.contains(described.protocolType) else { return nil }
        let owned: Set<PartitionName> = Set(GroupReport.owners(described).keys)
        let wanted: [PartitionName] = try partitions(of: topics + owned.map(\.topic))
        guard !wanted.isEmpty else { return "has \(Count.of(found, "member")), but no partition" }
        let unowned: [PartitionName] = wanted.filter { !owned.contains($0) }
        guard unowned.isEmpty else { return "has no member for \(Self.list(unowned))" }
        let unread: [PartitionName] = try withoutPosition(in: described)
        return unread.isEmpty ? nil : "has not fetched from \(Self.list(unread)) yet"
    }

    func lackOfCommits() throws -> String? {
        let described: GroupDescription = try client.describeGroup(group)
        let offsets: [CommittedOffset] = try client.committedOffsets(
            of: group, isShare: described.isShare)
        let own: [String] =
            offsets.map(\.place.topic) + GroupReport.owners(described).keys.map(\.topic)
        // The offsets of a deleted topic go only after a while.
        let existing: [String] = try Set(own).filter { try client.hasTopic($0) }
        let wanted: [PartitionName] = try partitions(of: topics.isEmpty ? existing : topics)
        guard !wanted.isEmpty else { return "has neither offsets nor partitions" }
        let lags: [PartitionLag] = try BrokerPoll(client, topics: Set(wanted.map(\.topic)).sorted())
            .lags(in: wanted, after: offsets)
        let open: [String] = lags.filter { !$0.isCommittedToEnd }.map { lag in
            "\(lag.topic):\(lag.partition) has "
                + (lag.committed.map { "the offset \($0)" } ?? "no offset")
                + (lag.end.map { ", and ends at \($0)" } ?? ", and no leader")
        }
        return open.isEmpty ? nil : "has not committed everything: \(Self.list(open))"
    }

    private func partitions(of topics: [String]) throws -> [PartitionName] {
        try Set(topics).sorted().flatMap { name in
            try client.topic(name, fresh: true).partitions.map {
                PartitionName(name, $0.partitionIndex)
            }
        }.sorted()
    }

    /// The partitions without a committed offset whose owner has not fetched them; only a broker for tests can tell.
    ///
    /// A fetch names no group, and clients often have the same id. So each member of any group needs a connection of its own.
    private func withoutPosition(in described: GroupDescription) throws -> [PartitionName] {
        guard !described.isShare, let brokers = TestingBrokers(ifTesting: client),
            let fetching = try? brokers.readers()
        else { return [] }
        var spare: [Reader: Int] = [:]
        for each in fetching {
            let partition: PartitionName = PartitionName(each.topic, each.partition)
            spare[Reader(clientID: each.clientId, partition: partition), default: 0] += 1
        }
        let others: [GroupDescription] = try client.groups().filter { $0.id != group }
            .compactMap { try? client.describeGroup($0.id) }.filter { !$0.isShare }
        for reader in (others + [described]).flatMap(Self.readers) {
            spare[reader, default: 0] -= 1
        }
        let committed: Set<PartitionName> = Set(
            try client.committedOffsets(of: group, isShare: false).map(\.place))
        return Self.readers(in: described).filter {
            spare[$0] ?? 0 < 0 && !committed.contains($0.partition)
        }.map(\.partition).sorted()
    }

    private static func readers(in group: GroupDescription) -> [Reader] {
        group.members.flatMap { member in
            member.assignment.flatMap { topic in
                topic.partitions.map {
                    Reader(clientID: member.clientID, partition: PartitionName(topic.topic, $0))
                }
            }
        }
    }

    private static func list(_ partitions: [PartitionName]) -> String {
        list(partitions.map { "\($0.topic):\($0.index)" })
    }

    private static func list(_ items: [String]) -> String {
        items.prefix(5).joined(separator: "; ")
            + (items.count > 5 ? "; \(items.count - 5) more" : "")
    }
}
