import Administration
import Commands
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// Finds the members that may still be looking for the ends of their partitions; only a broker for tests can tell.
///
/// A fetch names no group, and clients often have the same id. So each member of any group needs a connection of its own,
/// and one that has read a partition since before a group began is not that group's.
final class FirstFetches {
    private struct Reader: Hashable {
        let clientID: String
        let partition: PartitionName
    }

    private typealias Read = ControlFaultsResponse.Readers

    /// The members and the last rebalance that the group had when it was last seen, and when they were first seen.
    private var seen: (members: [String], rebalanceMs: Int64?, sinceMs: Int64)?

    /// The partitions that their owner has not fetched since it got them, and whether a
    /// member of another group may be the one that has not.
    func missing(in group: GroupDescription, by client: KafkaClient) throws -> (
        partitions: [PartitionName], isAmbiguous: Bool
    ) {
        guard !group.isShare, let reads = try TestingBrokers(ifTesting: client)?.readers() else {
            return ([], false)
        }
        let history: [GroupRebalance] = try client.rebalances(of: group) ?? []
        let beganMs: Int64 = Self.beginning(of: group, history)
        let assignedMs: Int64 = assignmentTime(of: group, history.first, nowMs: reads.nowMs)
        let rivals: [Reader] = try Self.rivals(
            of: group, older: reads.all.filter { $0.beganMs < beganMs }, by: client)
        let lost: Set<PartitionName> = try Self.partitionsWithLostOffsets(of: group, by: client)
        var spare: [Reader: Int] = [:]
        for read in reads.all where read.beganMs >= beganMs && read.readMs > assignedMs {
            let reader: Reader = Self.reader(of: read)
            // A first fetch at a lost offset fails, and only then does the member look for the end.
            if lost.contains(reader.partition), read.readMs == read.beganMs { continue }
            spare[reader, default: 0] += 1
        }
        for reader in rivals + Self.readers(in: group) { spare[reader, default: 0] -= 1 }
        let missing: [Reader] = Self.readers(in: group).filter { spare[$0] ?? 0 < 0 }
        return (missing.map(\.partition).sorted(), !Set(rivals).isDisjoint(with: missing))
    }

    private static func partitionsWithLostOffsets(
        of group: GroupDescription, by client: KafkaClient
    ) throws -> Set<PartitionName> {
        let offsets: [CommittedOffset] = try client.committedOffsets(of: group.id)
        guard !offsets.isEmpty else { return [] }
        let ranges: [PartitionName: Range<Int64>] = try BrokerPoll(
            client, topics: Array(Set(offsets.map(\.topic)))
        ).ranges(of: offsets.map(\.place))
        return Set(
            offsets.filter { each in
                ranges[each.place].map { !($0.lowerBound...$0.upperBound ~= each.offset.rawValue) }
                    == true
            }.map(\.place))
    }

    /// The members of other groups that none of the `older` reads accounts for.
    private static func rivals(of group: GroupDescription, older: [Read], by client: KafkaClient)
        throws -> [Reader]
    {
        var unclaimed: [Read] = older.sorted { $0.beganMs < $1.beganMs }
        var rivals: [Reader] = []
        // Another group may vanish meanwhile, or be hidden from this user.
        for listed in try client.groups() where listed.id != group.id {
            guard let other = try? client.describeGroup(listed.id), !other.isShare,
                !other.members.isEmpty
            else { continue }
            let beganMs: Int64 = beginning(of: other, (try? client.rebalances(of: other)) ?? [])
            for member in readers(in: other) {
                let own: Int? = unclaimed.firstIndex {
                    reader(of: $0) == member && $0.beganMs >= beganMs
                }
                if let own { unclaimed.remove(at: own) } else { rivals.append(member) }
            }
        }
        return rivals
    }

    /// A time before which no member has read; zero if the history, which is short, lacks the joining of one.
    private static func beginning(of group: GroupDescription, _ history: [GroupRebalance]) -> Int64
    {
        let joined: Set<String> = Set(
            history.filter { $0.cause == "joined" }.compactMap(\.memberID))
        return joined.isSuperset(of: group.members.map(\.id)) ? history.last?.timeMs ?? 0 : 0
    }

    /// The time after which a fetch belongs to the present assignment.
    ///
    /// Only the beginning of a rebalance is known. It lasts a moment for one member; several go on fetching until it ends.
    private func assignmentTime(of group: GroupDescription, _ last: GroupRebalance?, nowMs: Int64)
        -> Int64
    {
        let members: [String] = group.members.map(\.id)
        if let last, members == [last.memberID] { return last.timeMs }
        if let seen, seen.members == members, seen.rebalanceMs == last?.timeMs {
            return seen.sinceMs
        }
        seen = (members, last?.timeMs, nowMs)
        return nowMs
    }

    private static func reader(of read: Read) -> Reader {
        Reader(clientID: read.clientId, partition: PartitionName(read.topic, read.partition))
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
