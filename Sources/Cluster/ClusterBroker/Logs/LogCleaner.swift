import ClusterMetadata
package import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
package import Syscalls
import Telemetry

/// Which logs are being compacted.
private struct Cleaning {
    var isStopping = false
    /// Partitions that are being compacted, or are paused.
    ///
    /// They are keyed by name, not by topic id. A thread may still be compacting a topic that was deleted and
    /// recreated, and would write into the same folder as a thread that compacts the new topic.
    var busy: Set<TopicPartition> = []
    /// The partitions that were due when this round began, and have not had their turn.
    var round: Set<TopicPartition> = []
    /// Whether a log is compacted further than the checkpoint says.
    var isCheckpointDue = false
    /// Whether a thread is to look for work before its time, as when the gate has opened.
    var isWoken: Bool = false
    /// The logs that a test wants compacted whatever their dirty ratio, and up to where.
    var requested: [TopicPartition: Offset] = [:]
}

/// Schedules log compaction: each cleaner thread picks the log with the highest dirty ratio.
///
/// Only one thread works on a partition at a time. A round waits once for the latest settings (``MetadataGate``), and then
/// gives one turn to each log that was due by them. So a log whose compaction fails cannot starve the others.
package final class LogCleaner: Sendable {
    private let core: BrokerCore
    private let trustedClock: TrustedClock
    private let cleaning = Monitor(Cleaning())
    private let gate: MetadataGate = MetadataGate()

    init(_ core: BrokerCore, trustedClock: TrustedClock) {
        self.core = core
        self.trustedClock = trustedClock
    }

    /// Compacts the log that needs it most.
    ///
    /// The cleaner threads and the simulation call this. `progress` receives the number of bytes read or written, and
    /// may sleep to throttle. `asleepMs` is as in ``TaskScheduler/tick(now:wallTime:asleepMs:)``.
    ///
    /// - Returns: false if no log needs compaction, or none can be compacted now.
    package func compact(
        now: Instant, wallTime: Timestamp, asleepMs: Int64 = 0,
        progress: @escaping (Int) -> Void = { _ in }
    ) -> Bool {
        let trustedTime = trustedClock.time(wallTime, at: now.advanced(byMilliseconds: asleepMs))
        if takeTurn(now: trustedTime, progress) { return true }
        let due: [Replica] = beginRound(now: trustedTime)
        cleaning.withLock { $0.round.formUnion(due.map(\.partition)) }
        return takeTurn(now: trustedTime, progress)
    }

    /// Returns the logs of the next round; none while it waits for the gate.
    private func beginRound(now: Timestamp) -> [Replica] {
        let all: [Replica] = core.replicas.inUse
        // An open gate is passed even if nothing is dirty any more, since its answer would be old for a later log.
        guard gate.isOpen || !due(among: all, now: now).isEmpty else { return [] }
        let time: Timestamp? = gate.pass(at: now, on: core) { [weak self] in self?.wake() }
        return due(among: time == nil ? core.replicasShortOfRoom : all, now: time ?? now).map(
            \.replica)
    }

    /// Compacts the dirtiest log of the round that can be compacted; false means that the round is over.
    private func takeTurn(now: Timestamp, _ progress: @escaping (Int) -> Void) -> Bool {
        while case let round = cleaning.withLock({ $0.round }), !round.isEmpty {
            let waiting: [Replica] = core.replicas.inUse.filter { round.contains($0.partition) }
            guard let next = due(among: waiting, now: now).max(by: { $0.ratio < $1.ratio })?.replica
            else {
                cleaning.withLock { $0.round.subtract(round) }
                break
            }
            let isTaken: Bool = cleaning.withLock {
                $0.round.remove(next.partition) != nil && $0.busy.insert(next.partition).inserted
            }
            if isTaken, compact(next, now: now, progress) { return true }
        }
        return false
    }

    private func compact(
        _ replica: Replica, now: Timestamp, _ progress: @escaping (Int) -> Void
    ) -> Bool {
        let cleaner = core.cleanerConfiguration
        let tableBytes = min(cleaner.tableBytes, core.memory.ceiling / 8)
        let limits = CompactionLimits(
            tableBytes: tableBytes / max(1, cleaner.threads), tableLoad: cleaner.tableLoad,
            memory: core.memory)
        let isCleaned = replica.compact(now: now, within: limits) {
            let brokers = core.image.brokers
            return replica.purgeLimit(at: core.clock()) { id, epoch in
                brokers[id].map { $0.epoch == epoch && !$0.isFenced } ?? false
            }
        } progress: { [cleaning] bytes in
            progress(bytes)
            return !cleaning.withLock { $0.isStopping }
        }
        cleaning.withLock { cleaning in
            cleaning.busy.remove(replica.partition)
            if isCleaned { cleaning.isCheckpointDue = true }
        }
        return isCleaned
    }

    /// Waits until it is time to look again.
    ///
    /// - Returns: false once the broker stops.
    package func waitForCompaction(milliseconds: Int64) -> Bool {
        let stopping = cleaning.wait(milliseconds: milliseconds) { cleaning -> Bool? in
            cleaning.isStopping || exchange(&cleaning.isWoken, with: false)
                ? cleaning.isStopping : nil
        }
        return stopping != true
    }

    /// Ends the wait of a thread if one of these logs needs compaction.
    func wake(for replicas: [Replica], now: Timestamp) {
        if !due(among: replicas, now: now).isEmpty { wake() }
    }

    private func wake() {
        cleaning.withLock { $0.isWoken = true }
        cleaning.wakeAll()
    }

    /// Tells compaction to end; ``waitForCompaction(milliseconds:)`` says so.
    package func stop() {
        cleaning.withLock { $0.isStopping = true }
        cleaning.wakeAll()
    }

    /// Keeps compaction away from a log until ``resume(_:)``.
    ///
    /// - Returns: false if the log is being compacted.
    func pause(_ partition: TopicPartition) -> Bool {
        cleaning.withLock { $0.busy.insert(partition).inserted }
    }

    func resume(_ partition: TopicPartition) {
        cleaning.withLock { _ = $0.busy.remove(partition) }
    }

    /// Whether the checkpoint of cleaned offsets is out of date.
    var isCheckpointDue: Bool { cleaning.withLock { $0.isCheckpointDue } }

    /// Notes that a truncation has lowered the cleaned offset of a log.
    func noteTruncation() { cleaning.withLock { $0.isCheckpointDue = true } }

    /// The logs that need compaction, and on which no thread works.
    private func due(among replicas: [Replica], now: Timestamp) -> [(
        replica: Replica, ratio: Double
    )] {
        guard !cleaning.withLock({ $0.isStopping }) else { return [] }
        return replicas.compactMap { replica in
            guard let dirtiness = replica.dirtiness(now: now),
                dirtiness.isDue || dirtiness.dirtyBytes > 0 && isRequested(replica),
                !cleaning.withLock({ $0.busy.contains(replica.partition) })
            else { return nil }
            return (replica, dirtiness.ratio)
        }
    }

    /// Writes the checkpoints of cleaned offsets if any offset has changed.
    ///
    /// If the broker restarts first, it compacts the same range again, which is harmless.
    func storeCleanedOffsets() {
        let isDue = cleaning.withLock { cleaning in
            defer { cleaning.isCheckpointDue = false }
            return cleaning.isCheckpointDue
        }
        guard isDue else { return }
        for directory in core.storage.directories where directory.isOnline {
            if !storeCleanedOffsets(in: directory) {
                cleaning.withLock { $0.isCheckpointDue = true }
            }
        }
    }

    /// Writes one directory's checkpoint of cleaned offsets, whether or not it has changed.
    ///
    /// - Returns: whether the write succeeded.
    func storeCleanedOffsets(in directory: HostedDirectory) -> Bool {
        var checkpoint = OffsetCheckpoint()
        for replica in core.storage.share(of: directory, in: core.replicas.inUse) {
            guard let offset = replica.cleanedTo else { continue }
            checkpoint.offsets[replica.partition] = offset
        }
        return (try? checkpoint.store(.cleaner, on: directory.files.disk)) != nil
    }
}

// MARK: - Compaction on request

extension LogCleaner {
    /// Closes the active segment, and has all that the log holds now compacted.
    package func request(_ replica: Replica) {
        let end: Offset? = try? replica.withLog { log throws(LogError) in
            try log.roll()
            return log.endOffset
        }
        cleaning.withLock { $0.requested[replica.partition] = end }
    }

    /// Whether a requested compaction is still to be finished.
    package func isRequested(_ replica: Replica) -> Bool {
        cleaning.withLock { $0.requested[replica.partition] != nil }
    }

    /// Makes the requested logs ready for compaction, and forgets those that have nothing more to compact.
    func advanceRequests(now: Timestamp) {
        for (partition, end) in cleaning.withLock({ $0.requested }) {
            if let replica = core.replicas.inUse.first(where: { $0.partition == partition }),
                let row = replica.checkpoint(), replica.cleanedTo ?? .zero < end,
                row.recoveryPoint < end || replica.dirtiness(now: now)?.dirtyBytes ?? 0 > 0
            {
                wake(for: [replica], now: now)
                continue
            }
            cleaning.withLock { cleaning in
                if cleaning.requested[partition] == end { cleaning.requested[partition] = nil }
            }
        }
    }
}
