import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// Copies the positions of all groups, but never ahead of the records that were written before them.
///
/// A pipeline writes its output, and then commits its input. If the offset were copied first, a failover would skip input
/// whose output is missing. So the positions are read first, then the ends of all partitions, and the positions are
/// written once every copy has reached its end (MI4). A partition whose copying has stopped for good is not waited for.
final class MirroredGroups {
    /// The positions of one moment.
    private struct Positions {
        let time: Instant = .now()
        var offsets: [MirroredOffsets] = []
        var queues: [MirroredQueues.Stored] = []
        /// The lowest ends that were seen since; a partition without a leader has none.
        var ends: [PartitionName: Offset] = [:]
    }

    private let source: KafkaClient
    private let target: KafkaClient
    private let overview: MirrorOverview
    private let notify: (String) -> Void
    private var waiting: Positions?
    /// The positions that this command has last put or found in the new cluster, by group.
    private var copiedOffsets: [String: [PartitionName: Offset]] = [:]
    private var copiedStates: [String: [PartitionName: QueueState]] = [:]
    private var lossesOfReading: [String] = []
    private var lossesOfWriting: [String] = []

    /// After so long, a notice says which partition the positions wait for.
    private static let noticeMs: Int64 = 30_000

    init(
        from source: KafkaClient, to target: KafkaClient, overview: MirrorOverview,
        notify: @escaping (String) -> Void
    ) {
        self.source = source
        self.target = target
        self.overview = overview
        self.notify = notify
    }

    /// A sentence for each thing that could not be copied.
    var losses: [String] { lossesOfReading + lossesOfWriting }

    private var queues: MirroredQueues {
        MirroredQueues(
            source: source, target: target, topics: Set(overview.topics.map(\.name)),
            overview: overview)
    }

    /// Writes the positions that are due, and reads new ones unless some still wait; with `afresh`, it drops those.
    func update(afresh: Bool) throws(ClientError) {
        if !afresh, try !writeIfDue() { return }
        waiting = read()
        _ = try writeIfDue()
    }

    /// Writes the positions if their records are copied, and returns whether none wait any more.
    func writeIfDue() throws(ClientError) -> Bool {
        guard var positions = waiting else { return true }
        if !positions.offsets.isEmpty || !positions.queues.isEmpty {
            let late: PartitionName? = try firstLate(lowering: &positions.ends)
            waiting = positions
            if let late {
                if Instant.now().milliseconds(since: positions.time) >= Self.noticeMs {
                    notify("the offsets of groups wait for the records of \(late)")
                }
                return false
            }
        }
        write(positions)
        waiting = nil
        return true
    }

    private func read() -> Positions {
        var positions: Positions = Positions()
        var gaps: MirrorGaps = MirrorGaps()
        var groups: [GroupListing] = []
        gaps.add(or: "groups are not copied") { () throws(ClientError) in
            groups = try source.groups()
            return MirrorGaps()
        }
        let queues: MirroredQueues = queues
        for group in groups where !group.isShare {
            gaps.add(or: "offsets of group \(group.id) are not copied") { () throws(ClientError) in
                let offsets = try MirroredOffsets(of: group.id, in: queues.topics, from: source)
                guard !offsets.originals.isEmpty else { return MirrorGaps() }
                positions.offsets.append(offsets)
                return MirrorGaps(
                    doubts: group.type == "streams" ? queues.updateSettings(of: group.id) : [])
            }
        }
        positions.queues = queues.read(groups, noting: &gaps)
        if !positions.offsets.isEmpty { awaitCommits() }
        gaps.doubts.forEach(notify)
        lossesOfReading = gaps.losses
        return positions
    }

    /// Waits for the transactions that are being committed, whose offsets can be visible before their last marker.
    ///
    /// Kafka before 3.0 lists none, and no cluster lists those that the user may not describe.
    private func awaitCommits() {
        var filter: TransactionFilter = TransactionFilter()
        filter.states = [.prepareCommit]
        let deadline: Instant = Instant.now().advanced(byMilliseconds: 2000)
        while Instant.now() < deadline, let listed = try? source.transactions(filter),
            !listed.isEmpty
        {
            filter.producerIDs = listed.map(\.producerID)
            Thread.sleep(milliseconds: 20)
        }
    }

    /// The first partition whose copy has not reached the end; an end falls if the original loses records.
    private func firstLate(lowering ends: inout [PartitionName: Offset]) throws(ClientError)
        -> PartitionName?
    {
        let partitions: [PartitionName] = overview.topics.flatMap { topic in
            (0..<topic.partitionCount).map { PartitionName(topic.name, $0) }
        }.filter { !overview.hasStopped($0) }
        let found = try BrokerPoll(source, topics: nil).offsets(.end, of: partitions)
        ends.merge(found.mapValues(\.offset), uniquingKeysWith: min)
        return partitions.first { partition in
            guard let end = ends[partition], let place = overview[partition] else { return true }
            return place.next < end
        }
    }

    private func write(_ positions: Positions) {
        var gaps: MirrorGaps = MirrorGaps()
        for offsets in positions.offsets {
            gaps.add(or: "offsets of group \(offsets.group) are not copied") {
                () throws(ClientError) in
                try offsets.follow(
                    in: target, end: { [overview] in overview[$0]?.next },
                    copied: &copiedOffsets[offsets.group, default: [:]])
            }
        }
        let queues: MirroredQueues = queues
        for stored in positions.queues {
            gaps.add(or: "the state of share group \(stored.group) is not copied") {
                () throws(ClientError) in
                try queues.follow(stored, copied: &copiedStates[stored.group, default: [:]])
            }
        }
        gaps.doubts.forEach(notify)
        lossesOfWriting = gaps.losses
    }
}
