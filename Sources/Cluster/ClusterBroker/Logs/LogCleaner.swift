import ClusterMetadata
import ClusterReplication
import Configuration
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
    /// Partitions whose logs could not be compacted: all others come first.
    var postponed: Set<TopicPartition> = []
    /// Whether a log is compacted further than the checkpoint says.
    var isCheckpointDue = false
    /// Whether the gate has opened, and no thread has woken for that.
    var isGateOpen: Bool = false

    /// Whether a thread may pick this partition now.
    func isFree(_ partition: TopicPartition) -> Bool {
        !busy.contains(partition) && !postponed.contains(partition)
    }
}

/// Schedules log compaction: each cleaner thread picks the log with the highest dirty ratio.
///
/// Only one thread works on a partition at a time. A log whose compaction fails is postponed until all others have had
/// their turn, so that it cannot starve them. Each compaction waits for the latest settings (``MetadataGate``).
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
        let wake: @Sendable () -> Void = { [cleaning] in
            cleaning.withLock { $0.isGateOpen = true }
            cleaning.wakeAll()
        }
        // An open gate is passed even if nothing is dirty any more, since its answer would be old for a later log.
        if core.decidesAlone || gate.isOpen || dirtiest(now: trustedTime) != nil {
            guard let time = gate.pass(at: trustedTime, on: core, wake: wake) else { return false }
            while let replica = dirtiest(now: time), pause(replica.partition) {
                if compact(replica, now: time, progress) { return true }
            }
        }
        cleaning.withLock { $0.postponed = [] }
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
            if isCleaned {
                cleaning.isCheckpointDue = true
            } else {
                cleaning.postponed.insert(replica.partition)
            }
        }
        return isCleaned
    }

    /// Waits until it is time to look again.
    ///
    /// - Returns: false once the broker stops.
    package func waitForCompaction(milliseconds: Int64) -> Bool {
        let stopping = cleaning.wait(milliseconds: milliseconds) { cleaning -> Bool? in
            cleaning.isStopping || exchange(&cleaning.isGateOpen, with: false)
                ? cleaning.isStopping : nil
        }
        return stopping != true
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

    private func dirtiest(now: Timestamp) -> Replica? {
        guard !cleaning.withLock({ $0.isStopping }) else { return nil }
        var dirtiest: (replica: Replica, ratio: Double)?
        for replica in core.replicas.inUse {
            guard let dirtiness = replica.dirtiness(now: now), dirtiness.isDue,
                dirtiness.ratio > dirtiest?.ratio ?? -1,
                cleaning.withLock({ $0.isFree(replica.partition) })
            else { continue }
            dirtiest = (replica, dirtiness.ratio)
        }
        return dirtiest?.replica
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
