import Bytes
import ClusterGroups
import ClusterMetadata
import ClusterPeers
package import ClusterReplication
import ClusterShares
package import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// The backlog of a group in a partition.
package struct GroupBacklog: Sendable {
    package let group: String
    package let position: Backlog.Position
    /// Nil if the leader has not told it.
    package var backlog: Backlog?
    fileprivate var shareLag: Int64?

    /// The offsets that the group can still read and has not finished; nil if it has no offset, or they are not known.
    package var lag: Int64? {
        if let shareLag { return shareLag < 0 ? nil : shareLag }
        return backlog.flatMap { $0.isCommitted ? Int64($0.offsets.count) : nil }
    }
}

/// Measures backlogs as the leader of partitions, and collects them as the coordinator of groups.
///
/// A log is read only for a group that is behind, and only if it or the near end of the log has moved. Otherwise each
/// look at thousands of partitions would open all their files.
package final class BacklogMeter: Sendable {
    private let core: BrokerCore
    private let cache = Lock(Cache())

    /// Of a larger backlog only the first record is looked for.
    private static let maxCounted = 1000
    /// How long a scrape of the metrics waits for other leaders.
    private static let maxWaitMs: Int64 = 1000

    private struct Question: Hashable {
        let topic: Uuid
        let partition: PartitionIndex
        let offsets: Range<Int64>
        /// A truncation and compaction change the answer.
        let epoch: LeaderEpoch
        let cleanedTo: Offset?
    }

    /// Keeps what was asked in this period or the one before; a period outlasts the interval of a scraper.
    private struct Cache {
        var recent: [Question: RangeCounts] = [:]
        var older: [Question: RangeCounts] = [:]
        var periodEnd: Instant?

        mutating func keep(_ counts: RangeCounts, for question: Question, now: Instant) {
            if periodEnd ?? now <= now || recent.count >= 20_000 {
                self = Cache(older: recent, periodEnd: now.advanced(byMilliseconds: 120_000))
            }
            recent[question] = counts
        }
    }

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// The backlog of a reader at `offset`; nil unless this broker leads the partition and knows its end.
    package func backlog(from offset: Int64, in replica: Replica) -> Backlog? {
        guard let end = try? replica.offset(for: .latest) else { return nil }
        let start = min(replica.status.startOffset, end.offset)
        var backlog = Backlog(from: offset, in: start.rawValue..<end.offset.rawValue)
        let isNear = backlog.offsets.count <= Self.maxCounted
        let offsets: Range<Int64> = backlog.offsets.prefix(Self.maxCounted + 1)
        guard !offsets.isEmpty else { return backlog }
        let question = Question(
            topic: replica.topicID, partition: replica.partition.partition, offsets: offsets,
            epoch: end.leaderEpoch, cleanedTo: replica.cleanedTo)
        let known = cache.withLock { $0.recent[question] ?? $0.older[question] }
        let range = Offset(rawValue: offsets.lowerBound)..<end.offset
        guard var counts = known ?? replica.counts(of: range, stopsAtRecord: !isNear)
        else { return backlog }
        if known == nil, isNear, let count = replica.rescaledRecordCount(in: range) {
            (counts.vacant, counts.isComplete) = (backlog.unread - count, true)
        }
        let now = core.clock()
        // A far end is no part of the question, so an answer that has reached it does not last.
        if isNear || !counts.isComplete {
            cache.withLock { $0.keep(counts, for: question, now: now) }
        }
        backlog.unread -= counts.vacant
        backlog.isExact = counts.isComplete
        backlog.firstTimeMs = counts.firstTimeMs ?? -1
        return backlog
    }

    /// The backlogs of the groups that are coordinated here, and of these share partitions; the caller may block.
    func backlogs(
        of committed: [GroupPosition], withShares shares: [(SharePartitionKey, SharePosition)]
    ) -> [GroupBacklog] {
        let image = core.image
        var rows = positions(committed, in: image)
        let firstShare: Int = rows.count
        for (key, share) in shares {
            guard let name = image.topics[key.topicID]?.name else { continue }
            let position = Backlog.Position(
                topic: name, partition: key.partition, offset: share.startOffset)
            rows.append(GroupBacklog(group: key.groupID, position: position, shareLag: share.lag))
        }
        rows[firstShare...].sort {
            ($0.group, $0.position.topic, $0.position.partition)
                < ($1.group, $1.position.topic, $1.position.partition)
        }
        let found = measure(Set(rows.lazy.map { $0.position }), in: image)
        for index in rows.indices {
            let row = rows[index]
            rows[index].backlog = found[row.position]?.limited(toShareLag: row.shareLag)
        }
        return rows
    }

    /// All partitions of the topics that a group subscribes to or has an offset in.
    private func positions(_ committed: [GroupPosition], in image: MetadataImage) -> [GroupBacklog]
    {
        var offsets: [String: [String: [Int32: Int64]]] = [:]
        for (group, topics) in core.groups.subscriptions {
            for topic in topics { offsets[group, default: [:]][topic] = [:] }
        }
        for each in committed where each.committed.offset >= 0 {
            guard let topic = image.topics[each.partition.topic],
                each.committed.isOf(topic: topic.id)
            else { continue }
            let index = each.partition.partition.rawValue
            offsets[each.group, default: [:]][topic.name, default: [:]][index] =
                each.committed.offset
        }
        var rows: [GroupBacklog] = []
        rows.reserveCapacity(committed.count)
        for (group, topics) in offsets.sorted(by: { $0.key < $1.key }) {
            for (topic, committed) in topics.sorted(by: { $0.key < $1.key }) {
                for index in 0..<Int32(image.topics[topic]?.partitions.count ?? 0) {
                    let position = Backlog.Position(
                        topic: topic, partition: index, offset: committed[index])
                    rows.append(GroupBacklog(group: group, position: position))
                }
            }
        }
        return rows
    }

    private func measure(_ positions: Set<Backlog.Position>, in image: MetadataImage) -> [Backlog
        .Position: Backlog]
    {
        var byLeader = Dictionary(grouping: positions) {
            image.topics[$0.topic]?.allPartitions.leader(of: $0.partition) ?? -1
        }
        let own = byLeader.removeValue(forKey: core.nodeID) ?? []
        let requests = byLeader.flatMap { leader, led in
            Backlog.requests(for: led).map { (leader, $0) }
        }
        let responses = Monitor<[ListOffsetsResponse?]>([])
        for (leader, request) in requests {
            core.askBroker(leader, request, over: .shareLag, timeoutMs: 5 * Self.maxWaitMs) {
                result in
                responses.withLock { $0.append(try? result.get()) }
                responses.wakeAll()
            }
        }
        var found: [Backlog.Position: Backlog] = Dictionary(minimumCapacity: positions.count)
        for position in own {
            guard let topic = image.topics[position.topic],
                let replica = core.replica(of: topic.id, position.partition)
            else { continue }
            found[position] = backlog(from: position.offset, in: replica)
        }
        _ = responses.wait(milliseconds: Self.maxWaitMs) { $0.count == requests.count ? true : nil }
        for case let response? in responses.withLock({ $0 }) { found.add(response) }
        return found
    }
}
