import ClusterMetadata
import ClusterReplication
import Configuration
import LogEngine
package import Syscalls
import Telemetry

/// Which logs are being compacted.
private struct Cleaning {
    var isStopping = false
    /// Partitions that a thread is at.
    ///
    /// By name: it may still be at the files of a topic that was deleted and made anew, and writes beside
    /// those of the later one.
    var busy: Set<TopicPartition> = []
    /// Partitions whose logs could not be compacted: all others come first.
    var postponed: Set<TopicPartition> = []
    /// Whether a log is compacted further than the checkpoint says.
    var isCheckpointDue = false

    /// Whether it is a partition's turn, where it needs it.
    func isFree(_ partition: TopicPartition) -> Bool {
        !busy.contains(partition) && !postponed.contains(partition)
    }
}

/// Compacts logs, the dirtiest first.
package final class LogCleaner: Sendable {
    private let core: BrokerCore
    private let trustedClock: TrustedClock
    private let cleaning = Monitor(Cleaning())

    init(_ core: BrokerCore, trustedClock: TrustedClock) {
        self.core = core
        self.trustedClock = trustedClock
    }

    /// Compacts the log that needs it most.
    ///
    /// Threads that compact call it, and a simulation. `progress` is told of bytes that were read
    /// or written, and may wait. A log that cannot be compacted has its turn again after all others.
    /// `asleepMs` is as in ``TaskScheduler/tick(now:wallTime:asleepMs:)``.
    ///
    /// - Returns: false where no log needs it, or can be compacted now.
    package func compact(
        now: Instant, wallTime: Timestamp, asleepMs: Int64 = 0,
        progress: @escaping (Int) -> Void = { _ in }
    ) -> Bool {
        let trustedTime = trustedClock.time(wallTime, at: now.advanced(byMilliseconds: asleepMs))
        while let replica = takeDirtiest(now: trustedTime) {
            if compact(replica, now: trustedTime, progress) { return true }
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
            cleaning.isStopping ? true : nil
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

    private func takeDirtiest(now: Timestamp) -> Replica? {
        guard !cleaning.withLock({ $0.isStopping }) else { return nil }
        var dirtiest: (replica: Replica, ratio: Double)?
        for replica in core.replicas.inUse {
            guard let dirtiness = replica.dirtiness(now: now), dirtiness.isDue,
                dirtiness.ratio > dirtiest?.ratio ?? -1,
                cleaning.withLock({ $0.isFree(replica.partition) })
            else { continue }
            dirtiest = (replica, dirtiness.ratio)
        }
        guard let replica = dirtiest?.replica else { return nil }
        return pause(replica.partition) ? replica : nil
    }

    /// Writes down how far the logs are compacted, where that has changed.
    ///
    /// Until then a restart compacts again what was compacted, which does no harm.
    func storeCleanedOffsets() {
        let isDue = cleaning.withLock { cleaning in
            defer { cleaning.isCheckpointDue = false }
            return cleaning.isCheckpointDue
        }
        guard isDue else { return }
        for directory in core.reconciler.directories where directory.isOnline {
            if !storeCleanedOffsets(in: directory) {
                cleaning.withLock { $0.isCheckpointDue = true }
            }
        }
    }

    /// The same for one directory, in any case.
    ///
    /// - Returns: whether the disk took it.
    func storeCleanedOffsets(in directory: HostedDirectory) -> Bool {
        var checkpoint = OffsetCheckpoint()
        for replica in core.reconciler.share(of: directory, in: core.replicas.inUse) {
            guard let offset = replica.cleanedTo else { continue }
            checkpoint.offsets[replica.partition] = offset
        }
        return (try? checkpoint.store(.cleaner, on: directory.files.disk)) != nil
    }
}
