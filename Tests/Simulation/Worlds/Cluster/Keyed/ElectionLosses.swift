internal import Bytes
internal import ClusterBroker
internal import ClusterCoordination
internal import ClusterMetadata
internal import ClusterReplication
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import Syscalls

/// What unclean elections have taken from a partition: records, and markers of transactions.
final class ElectionLosses {
    /// One that such a leader has aborted, although its writer wanted to commit it.
    ///
    /// A table may have read the true marker.
    private struct Transaction: Hashable {
        let key: String
        let value: String?
        /// Its record lies there.
        let offsets: Range<Int64>
    }

    private let topic: Uuid
    private let partition: Int32
    private let writer: SimulatedKeyWriter
    /// Those of the newest leader's log; the leader itself forgets the ones that are only in the tier.
    private var epochs: EpochHistory = EpochHistory()
    private var transactions: Set<Transaction> = []
    /// The highest high watermark that a leader has had since the count of losses was as it is now.
    private var committed: (end: Offset, epoch: LeaderEpoch, lossCount: Int32) = (.zero, .none, 0)

    init(in partition: Int32, of topic: Uuid, by writer: SimulatedKeyWriter) {
        self.topic = topic
        self.partition = partition
        self.writer = writer
    }

    /// Looks at a node after any event there.
    func watch(_ life: SimulatedProcess) {
        guard let replica = life.broker.replica(of: topic, partition) else { return }
        for aborted in replica.state.withLock({ $0.recovery.aborted }) { note(aborted) }
        guard let image = life.broker.image.topics[topic]?.anyPartition(partition),
            image.leaderEpoch > epochs.latest?.epoch ?? .none,
            case let status = replica.status, status.isOnline, status.isLeader,
            status.leaderEpoch == image.leaderEpoch
        else { return }
        let local: [EpochHistory.Entry] = replica.state.withLock { $0.log?.epochs.entries ?? [] }
        epochs.truncateFromEnd(to: local.first?.startOffset ?? replica.status.endOffset)
        for entry in local { epochs.assign(entry.epoch, at: entry.startOffset) }
        epochs.assign(image.leaderEpoch, at: replica.status.endOffset)
    }

    /// R10: a leader whose log ends before committed records has a higher count of losses.
    func checkCount(at life: SimulatedProcess) throws(Breach) {
        guard life.broker.image.usesOwnRecords,
            let image = life.broker.image.topics[topic]?.anyPartition(partition),
            let status = life.broker.replica(of: topic, partition)?.status, status.isOnline,
            status.isLeader, status.leaderEpoch == image.leaderEpoch,
            image.leaderEpoch >= committed.epoch
        else { return }
        let isCounted = image.lossCount > committed.lossCount
        try hold(
            "R10", isCounted || status.endOffset >= committed.end,
            "partition \(partition) had committed \(committed.end), and ends at \(status.endOffset)"
        )
        let end = isCounted ? status.highWatermark : max(status.highWatermark, committed.end)
        committed = (end, image.leaderEpoch, image.lossCount)
    }

    private func note(_ aborted: LeaderRecovery.Transaction) {
        let producer = ProducerIdentity(id: aborted.producerID, epoch: aborted.producerEpoch)
        guard let (key, value) = writer.commits[producer] else { return }
        let offsets = aborted.offsets.lowerBound.rawValue..<aborted.offsets.upperBound.rawValue
        transactions.insert(Transaction(key: key, value: value, offsets: offsets))
    }

    /// Whether the newest leader's log lacks the record's epoch at its offset.
    func contain(_ record: StoredUpserts.Record) -> Bool {
        epochs.epoch(at: Offset(rawValue: record.offset)).map { $0.rawValue != record.epoch }
            ?? false
    }

    /// Whether a key ends with the record of an open transaction in the table or in the log, and with no later one in the other.
    func explain(
        _ key: String, inTable last: StoredUpserts.Record?,
        inLog newest: (offset: Offset, value: String)?
    ) -> Bool {
        transactions.contains { open in
            let inTable = last?.offset ?? -1
            let inLog = newest?.offset.rawValue ?? -1
            guard open.key == key, max(inTable, inLog) < open.offsets.upperBound else {
                return false
            }
            if open.offsets.contains(inTable), last?.value == open.value.map({ Array($0.utf8) }) {
                return true
            }
            return newest?.value == open.value && (newest == nil || open.offsets.contains(inLog))
        }
    }
}
