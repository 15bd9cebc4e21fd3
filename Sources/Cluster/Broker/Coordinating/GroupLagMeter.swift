import Bytes
import ClusterGroups
import ClusterMetadata
import ClusterReplication
import ClusterShares
import Configuration
import KafkaProtocol
package import LogEngine
package import Syscalls

/// How far a group is behind the end of a partition.
package struct GroupLag: Sendable {
    package let group: String
    package let partition: TopicPartition
    /// Records that it could read and has not committed.
    package let records: Int64
    /// How old the first of them is; 0 where there are none, and nil where only another broker or the tier can tell.
    package let milliseconds: Int64?
}

/// Measures how far groups are behind.
package final class GroupLagMeter: Sendable {
    private let core: BrokerCore
    private let shares: ShareLagMeter
    private let lagTimes = Lock(LagTimes())
    package let backlogs: BacklogMeter

    init(_ core: BrokerCore, shares: ShareLagMeter) {
        self.shares = shares
        self.core = core
        backlogs = BacklogMeter(core)
    }

    /// Measures the groups that are coordinated here; it may block on disk I/O, and wait for other brokers.
    package func measure(now: Timestamp) -> (lags: [GroupLag], backlogs: [GroupBacklog]) {
        let positions = shares.coordinatedPositions()
        let committed = core.groups.positions
        return (
            lags(of: committed, withShares: positions, now: now),
            backlogs.backlogs(of: committed, withShares: positions)
        )
    }

    /// Returns the lag of every group that is coordinated here, in every partition that is led here.
    ///
    /// Share groups come last, with the partitions whose state is coordinated here. If a position has moved since the
    /// last call, its timestamp is read from the log, so the caller may block on disk I/O.
    private func lags(
        of committed: [GroupPosition], withShares shares: [(SharePartitionKey, SharePosition)],
        now: Timestamp
    )
        -> [GroupLag]
    {
        let image = core.image
        let known = lagTimes.withLock { $0 }
        var times = LagTimes()
        defer { lagTimes.withLock { $0 = times } }
        let ofShares: [GroupLag] = shares.compactMap { key, position in
            guard position.lag >= 0, let topic = image.topics[key.topicID] else { return nil }
            var time = position.lag == 0 ? now : nil
            if time == nil, let replica = core.replica(of: topic.id, key.partition) {
                let next = max(Offset(rawValue: position.startOffset), replica.status.startOffset)
                time = times.time(at: next, of: replica, knowing: known)
            }
            return GroupLag(
                group: key.groupID,
                partition: TopicPartition(
                    topic: topic.name, partition: PartitionIndex(rawValue: key.partition)),
                records: position.lag, milliseconds: time.map { max(0, now.rawValue - $0.rawValue) }
            )
        }
        let ofOthers: [GroupLag] = committed.compactMap { position in
            let index = position.partition.partition.rawValue
            guard let topic = image.topics[position.partition.topic],
                position.committed.isOf(topic: topic.id),
                let replica = core.replica(of: topic.id, index)
            else { return nil }
            let status = replica.status
            guard status.isLeader else { return nil }
            let next = max(Offset(rawValue: position.committed.offset), status.startOffset)
            let records = max(0, status.highWatermark.rawValue - next.rawValue)
            let time = records > 0 ? times.time(at: next, of: replica, knowing: known) : nil
            let awaitsTier: Bool = time == nil && records > 0 && replica.evictsEarly
            return GroupLag(
                group: position.group, partition: position.partition, records: records,
                milliseconds: time.map { max(0, now.rawValue - $0.rawValue) }
                    ?? (awaitsTier ? nil : 0))
        }
        guard !ofShares.isEmpty else { return ofOthers }
        return ofOthers + ofShares.sorted { ($0.group, $0.partition) < ($1.group, $1.partition) }
    }

    /// How many groups this broker coordinates, by type and state.
    package var groupCounts: [(type: String, state: String, count: Int)] {
        var counts: [[String]: Int] = [:]
        for partition in core.groups.all {
            for group in (try? partition.list()) ?? [] {
                counts[[group.type, group.state], default: 0] += 1
            }
        }
        return counts.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map {
            ($0.key[0], $0.key[1], $0.value)
        }
    }
}

/// A cache of the record timestamps at the groups' positions.
///
/// Reading a log may open its file and evict another. Without the cache, each metrics scrape of thousands of partitions
/// would open all their files, and close those that producers and consumers use.
struct LagTimes {
    private var times: [Place: Timestamp] = [:]

    private struct Place: Hashable {
        let topic: Uuid
        let partition: PartitionIndex
        let offset: Offset
        /// Compaction may take the record that was there.
        let cleanedTo: Offset?
    }

    /// Returns the timestamp of the record at an offset, or of the next record after it.
    fileprivate mutating func time(
        at offset: Offset, of replica: Replica, knowing last: LagTimes
    ) -> Timestamp? {
        let place = Place(
            topic: replica.topicID, partition: replica.partition.partition, offset: offset,
            cleanedTo: replica.cleanedTo)
        if let time = times[place] { return time }
        let time = last.times[place] ?? replica.timestamp(at: offset)
        times[place] = time
        return time
    }
}

extension Replica {
    /// Returns the base timestamp of the batch at `offset` if the batch starts there, and otherwise its maximum.
    ///
    /// - Returns: nil where there is no batch, or it has no time.
    fileprivate func timestamp(at offset: Offset) -> Timestamp? {
        guard let header = header(at: offset) else { return nil }
        let time = header.baseOffset == offset ? header.baseTimestamp : header.maxTimestamp
        return time < 0 ? nil : Timestamp(rawValue: time)
    }
}
