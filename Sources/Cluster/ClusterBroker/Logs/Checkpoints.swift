import ClusterRaft
package import ClusterReplication
import Configuration
package import KafkaProtocol
import LogEngine
import Syscalls

/// The state of one directory's checkpoint of log start offsets.
struct StartsCheckpoint {
    /// Whether the file must be written: a request is waiting for it, or the last write failed.
    var isDue = false
    /// Whether the file has rows; nil while it is as the broker found it.
    var hasRows: Bool?
}

/// What the checkpoints of recovery points and high watermarks hold: an idle broker does not write them again.
struct StoredCheckpoints: Equatable {
    fileprivate var recoveryPoints = OffsetCheckpoint()
    fileprivate var highWatermarks = OffsetCheckpoint()

    fileprivate mutating func note(_ row: Replica.CheckpointRow?) {
        guard let row else { return }
        recoveryPoints.offsets[row.partition] = row.recoveryPoint
        highWatermarks.offsets[row.partition] = row.highWatermark
    }
}

/// Writes each data directory's checkpoints of recovery points, high watermarks and log start offsets.
///
/// The next startup reads them to limit recovery, and to keep deleted records from reappearing. They are written
/// periodically by the file maintenance thread, and at shutdown. Start offsets are also written on demand, because a
/// DeleteRecords response waits for them.
package final class Checkpoints: Sendable {
    private let core: BrokerCore

    /// The bytes that all busy logs together may have after their recovery points; a start after a crash reads them.
    private static let maxBusyTails: Int = 128 << 20
    /// The limit for one of them: the four syncs of a checkpoint are few beside the small syncs of so many bytes.
    private static let maxBusyTail: Int = 4 << 20

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// `meanwhile` is called after each log, for work that must not wait for all of them.
    func tasks(meanwhile: @escaping @Sendable () -> Void) -> [PeriodicTask] {
        [
            PeriodicTask { [self] _ in storeStartsIfDue() },
            PeriodicTask(everyMs: core.configuration.logs.checkpointIntervalMs) {
                [self] round in
                let used = core.replicas.inUse
                checkpoint(used, meanwhile: meanwhile)
                removeExpiredFiles(of: used, now: round.trustedTime)
                for replica in used { core.faults.logFault(of: replica) }
                for directory in core.storage.directories { directory.retired.tryAgain() }
            },
        ]
    }

    /// Advances the start offset of a partition's log, and schedules its checkpoint.
    ///
    /// Before responding, the caller waits with ``Replica/watch(durableStartBefore:tell:)`` for the returned offset.
    package func deleteRecords(
        of replica: Replica, before offset: Offset?, followsSource: Bool = false
    ) throws(ReplicaError) -> Offset {
        let start = try replica.deleteRecords(before: offset, followsSource: followsSource)
        if !replica.isStartDurable(at: start) {
            core.storage.directory(of: replica)?.starts.withLock { $0.isDue = true }
            core.signal.wake()
        }
        return start
    }

    /// Saves the in-memory state of each log in use, and then writes the checkpoint files.
    ///
    /// It returns early once the broker is stopping, because shutdown writes everything after closing the logs.
    ///
    /// - Returns: whether the checkpoints were written.
    @discardableResult
    func checkpoint(_ used: [Replica], meanwhile: () -> Void = {}) -> Bool {
        let maxBusyTail: Int = min(Self.maxBusyTails / max(used.count, 1), Self.maxBusyTail)
        for replica in used {
            if core.isStopping { return false }
            replica.checkpoint(maxBusyTail: maxBusyTail)
            core.storage.directory(of: replica)?.retirements.proceed()
            meanwhile()
            // A DeleteRecords request should not have to wait until all logs are done.
            storeStartsIfDue()
        }
        return store(of: used)
    }

    /// Writes the checkpoints of each data directory; see ``store(of:in:)``.
    ///
    /// - Returns: whether the disks have them.
    @discardableResult
    func store(of used: [Replica]) -> Bool {
        core.storage.directories.filter(\.isOnline)
            .map { store(of: core.storage.share(of: $0, in: used), in: $0) }
            .allSatisfy(\.self)
    }

    /// Writes one directory's checkpoints of recovery points, high watermarks and start offsets for `used`.
    ///
    /// The first two are skipped if they have not changed. A failed write is retried in the next round.
    ///
    /// - Returns: whether the disk has all three.
    func store(of used: [Replica], in directory: HostedDirectory) -> Bool {
        let checkpoints = directory.checkpoints
        var new = StoredCheckpoints()
        for replica in used { new.note(replica.checkpointRow) }
        if directory === core.storage.directories[0] { new.note(core.quorum.log.checkpoint()) }
        let last = checkpoints.withLock { $0 }
        guard new != last else { return storeStarts(of: used, in: directory) }
        do throws(Errno) {
            var files = Replacements(on: directory.files.disk)
            try new.recoveryPoints.store(.recoveryPoint, with: &files)
            try new.highWatermarks.store(.highWatermark, with: &files)
            try files.place()
            checkpoints.withLock { $0 = new }
        } catch {
            // One or both old files remain. The contents are now unknown, so the next round writes both again.
            checkpoints.withLock { $0 = nil }
            return false
        }
        return storeStarts(of: used, in: directory)
    }

    private func removeExpiredFiles(of used: [Replica], now: Timestamp) {
        for replica in used {
            if core.isStopping { return }
            replica.removeExpiredFiles(
                now: now, from: replica.files?.disk ?? core.storage.files.disk)
        }
        core.quorum.log.removeExpiredFiles(now: now)
    }

    private func storeStartsIfDue() {
        for directory in core.storage.directories where directory.isOnline {
            let isDue = directory.starts.withLock { starts in
                defer { starts.isDue = false }
                return starts.isDue
            }
            guard isDue else { continue }
            storeStarts(
                of: core.storage.share(of: directory, in: core.replicas.inUse), in: directory)
        }
    }

    /// Writes the checkpoint of log start offsets, and wakes the requests that wait for it.
    ///
    /// Requests keep waiting if the folder of a deleted log with the same partition name still exists. Until that
    /// folder is removed, startup discards the checkpoint rows for that name, including those of the new log.
    @discardableResult
    func storeStarts(of used: [Replica], in directory: HostedDirectory) -> Bool {
        let starts = directory.starts
        var checkpoint = OffsetCheckpoint()
        var rows: [(Replica, Offset)] = []
        for replica in used {
            let start = replica.checkpointStart
            guard start > .zero else { continue }
            checkpoint.offsets[replica.partition] = start
            rows.append((replica, start))
        }
        // Stale rows must be removed, or they would be applied to a new topic with the same name.
        let hasStored = starts.withLock { $0.hasRows } ?? directory.known.withLock { $0.hasStarts }
        guard !rows.isEmpty || hasStored else { return true }
        do throws(Errno) {
            try checkpoint.store(.logStart, on: directory.files.disk)
            let deleted = directory.retired.deletedStems
            let durable = rows.filter { replica, _ in
                deleted.isEmpty || !deleted.contains(RetiredName.stem(of: replica.partition))
            }
            let hasRows = !rows.isEmpty
            let isAllDurable = durable.count == rows.count
            starts.withLock { starts in
                starts.hasRows = hasRows
                if !isAllDurable { starts.isDue = true }
            }
            for (replica, start) in durable { replica.startIsDurable(at: start) }
            return true
        } catch {
            // The next round retries, and the requests keep waiting.
            starts.withLock { $0.isDue = true }
            return false
        }
    }
}
