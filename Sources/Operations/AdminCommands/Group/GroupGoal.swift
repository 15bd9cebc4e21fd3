import Administration
import Commands
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// Says what a group still lacks, as the end of a sentence about it; nil means nothing.
struct GroupGoal {
    let group: String
    /// The topics to judge; if there are none, those that it subscribes to, or has partitions or offsets of.
    let topics: [String]
    let client: KafkaClient
    let fetches: FirstFetches = FirstFetches()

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
        let wanted: [PartitionName] = try partitions(
            of: topics.isEmpty ? Self.topics(of: described) : topics)
        guard !wanted.isEmpty else { return "has \(Count.of(found, "member")), but no partition" }
        let unowned: [PartitionName] = wanted.filter { !owned.contains($0) }
        guard unowned.isEmpty else { return "has no member for \(Self.list(unowned))" }
        let (unread, isAmbiguous): ([PartitionName], Bool) = try fetches.missing(
            in: described, by: client)
        let awaited: [PartitionName] = unread.filter(Set(wanted).contains)
        guard !awaited.isEmpty else { return nil }
        return "has not fetched from \(Self.list(awaited)) since its rebalance"
            + (isAmbiguous ? ", or another group with the same client.id has not" : "")
    }

    func lackOfCommits() throws -> String? {
        let described: GroupDescription = try client.describeGroup(group)
        // During a rebalance, the members' topics are not all known.
        guard described.members.isEmpty || described.state == "Stable" else {
            return "is in the state \(described.state)"
        }
        let offsets: [CommittedOffset] = try client.committedOffsets(
            of: group, isShare: described.isShare)
        let own: [String] = offsets.map(\.place.topic) + Self.topics(of: described)
        // The offsets of a deleted topic go only after a while.
        let existing: [String] = try Set(own).filter { try client.hasTopic($0) }
        let wanted: [PartitionName] = try partitions(of: topics.isEmpty ? existing : topics)
        guard !wanted.isEmpty else { return "has neither offsets nor partitions" }
        let lags: [PartitionLag] = try BrokerPoll(client, topics: Set(wanted.map(\.topic)).sorted())
            .lags(in: wanted, after: offsets)
        let behind: [PartitionLag] = lags.filter { !$0.isCommittedToEnd }
        guard !behind.allSatisfy({ (try? hasOnlyAborted($0)) == true }) else { return nil }
        let open: [String] = behind.map { lag in
            "\(lag.topic):\(lag.partition) has "
                + (lag.committed.map { "the offset \($0)" } ?? "no offset")
                + (lag.end.map { ", and ends at \($0)" } ?? ", and no leader")
        }
        return "has not committed everything: \(Self.list(open))"
    }

    private static func topics(of group: GroupDescription) -> [String] {
        group.members.flatMap { $0.subscription + $0.assignment.map(\.topic) }
    }

    private func partitions(of topics: [String]) throws -> [PartitionName] {
        try Set(topics).sorted().flatMap { name in
            try client.topic(name, fresh: true).partitions.map {
                PartitionName(name, $0.partitionIndex)
            }
        }.sorted()
    }

    /// Whether the broker's count is only of aborted records, which a consumer does not get and so need not commit.
    private func hasOnlyAborted(_ lag: PartitionLag) throws -> Bool {
        guard let end = lag.end else { return false }
        var next: Offset =
            try lag.committed.map { Offset(rawValue: $0) }
            ?? client.offset(.beginning, topic: lag.topic, partition: lag.partition)
        while next.rawValue < end {
            var hasRecord: Bool = false
            let after: Offset = try client.fetch(
                topic: lag.topic, partition: lag.partition, from: next, maxWaitMs: 0,
                maxBytes: 64 << 10, isolation: .readCommitted
            ).forEachRecord { _, _ in
                hasRecord = true
                return false
            }
            guard !hasRecord, after > next else { return false }
            next = after
        }
        return true
    }

    private static func list(_ partitions: [PartitionName]) -> String {
        list(partitions.map { "\($0.topic):\($0.index)" })
    }

    private static func list(_ items: [String]) -> String {
        items.prefix(5).joined(separator: "; ")
            + (items.count > 5 ? "; \(items.count - 5) more" : "")
    }
}
