import Administration
import Commands
import KafkaClient
import KafkaMessages
import Syscalls

/// Finds the members that may still be looking for the ends of their partitions; only a broker for tests can tell.
///
/// A fetch names no group, and clients often have the same id. So each member of any group needs a connection of its own.
final class FirstFetches {
    private struct Reader: Hashable {
        let clientID: String
        let partition: PartitionName
    }

    /// The members and the last rebalance that the group had when it was last seen, and when they were first seen.
    private var seen: (members: [String], rebalanceMs: Int64?, since: Timestamp)?

    /// The partitions without a committed offset that their owner has not fetched since it got them, and whether a
    /// member of another group may be the one that has not.
    func missing(in group: GroupDescription, by client: KafkaClient) throws -> (
        partitions: [PartitionName], isAmbiguous: Bool
    ) {
        guard !group.isShare, let brokers = TestingBrokers(ifTesting: client) else {
            return ([], false)
        }
        let start: Timestamp = try firstTime(for: group, by: client)
        guard let fetching = try? brokers.readers(after: start) else { return ([], false) }
        var spare: [Reader: Int] = [:]
        for each in fetching {
            let partition: PartitionName = PartitionName(each.topic, each.partition)
            spare[Reader(clientID: each.clientId, partition: partition), default: 0] += 1
        }
        let others: [Reader] = try client.groups().filter { $0.id != group.id }
            .compactMap { try? client.describeGroup($0.id) }.filter { !$0.isShare }
            .flatMap(Self.readers)
        for reader in others + Self.readers(in: group) { spare[reader, default: 0] -= 1 }
        let committed: Set<PartitionName> = Set(
            try client.committedOffsets(of: group.id, isShare: false).map(\.place))
        let missing: [Reader] = Self.readers(in: group).filter {
            spare[$0] ?? 0 < 0 && !committed.contains($0.partition)
        }
        return (missing.map(\.partition).sorted(), !Set(others).isDisjoint(with: missing))
    }

    /// The time from which a fetch belongs to the present assignment.
    ///
    /// Only the beginning of a rebalance is known. It lasts a moment for one member; several go on fetching until it ends.
    private func firstTime(for group: GroupDescription, by client: KafkaClient) throws -> Timestamp
    {
        let members: [String] = group.members.map(\.id)
        let last: GroupRebalance? = try client.rebalances(of: group)?.first
        if let last, members == [last.memberID] { return Timestamp(rawValue: last.timeMs) }
        if let seen, seen.members == members, seen.rebalanceMs == last?.timeMs { return seen.since }
        let now: Timestamp = .now()
        seen = (members, last?.timeMs, now)
        return now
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
}
