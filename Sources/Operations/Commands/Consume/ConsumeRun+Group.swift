import KafkaClient
import KafkaProtocol
import RecordText
import Syscalls

extension ConsumeRun {
    /// The interval between commits, which is the default of Kafka's `auto.commit.interval.ms`.
    private static let commitMs: Int64 = 5000

    /// Reads as a member of a group: continues at its offsets, and commits what was printed.
    ///
    /// On a signal the member commits and leaves, so that the group need not wait for its session to time out.
    mutating func read(_ source: PartitionSource, as group: String, from: OffsetSpecifier) throws {
        let member = GroupMember(client, group: group)
        var subscribed = try source.partitions(by: client)
        var committed = try join(member, source, from: from, group)
        let signals = try Signals()
        var lastCommit = Instant.now()
        var lastRefresh = Instant.now()
        while !isOver {
            try readRound()
            if let signal = signals.next() {
                Signals.endAtNext()
                try commit(member, &committed)
                try member.leave()
                Process.end(128 + signal)
            }
            var isCurrent = try member.isCurrent()
            if Instant.now().milliseconds(since: lastCommit) >= Self.commitMs || !isCurrent {
                lastCommit = .now()
                isCurrent = try commit(member, &committed) && isCurrent
            }
            if Instant.now().milliseconds(since: lastRefresh) >= Self.refreshMs {
                lastRefresh = .now()
                let present = try source.partitions(by: client)
                isCurrent = isCurrent && present == subscribed
                subscribed = present
            }
            if !isCurrent { committed = try join(member, source, from: from, group) }
        }
        try commit(member, &committed)
        try member.leave()
    }

    /// Joins the group, and looks up where its partitions continue.
    ///
    /// - Returns: the offsets that the group has committed.
    private mutating func join(
        _ member: GroupMember, _ source: PartitionSource, from: OffsetSpecifier, _ group: String
    ) throws -> [PartitionName: Offset] {
        try member.join(try source.topics(by: client))
        var committed: [PartitionName: Offset] = [:]
        for offset in try client.committedOffsets(of: group) {
            committed[PartitionName(offset.topic, offset.partition)] = offset.offset
        }
        positions = []
        for partition in member.assignment {
            try requireSame(partition.topic)
            let last = try OffsetSpecifier.end.offset(in: partition, isolation, by: client)
            // Another consumer of the group may have read beyond the last stable offset.
            let end = try OffsetSpecifier.end.offset(in: partition, .readUncommitted, by: client)
            var next = committed[partition] ?? .zero
            if committed[partition] == nil || next > end {
                next = try from.start(in: partition, isolation, by: client)
            }
            positions.append(
                Position(
                    partition: partition, next: min(next, end), first: next,
                    end: follows ? nil : last))
        }
        return committed
    }

    /// Commits the positions that are not committed yet; false if the partitions belong to others by now.
    @discardableResult
    private func commit(
        _ member: GroupMember, _ committed: inout [PartitionName: Offset]
    ) throws(ClientError) -> Bool {
        var offsets: [PartitionName: Offset] = [:]
        for position in positions where committed[position.partition] != position.next {
            offsets[position.partition] = position.next
        }
        committed.merge(offsets) { _, new in new }
        return try member.commit(offsets)
    }
}
