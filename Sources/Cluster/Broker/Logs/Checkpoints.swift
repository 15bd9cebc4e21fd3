import ClusterRaft
package import ClusterReplication
import Configuration
package import KafkaProtocol
import LogEngine
import Syscalls

/// The checkpoint of log starts, as far as the running broker has written it.
struct StartsCheckpoint {
    /// Somebody waits until the starts of the logs are on the disk, or the disk refused them.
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

/// Writes the checkpoints: what the next start is told of the logs.
///
/// The thread that looks after files writes them, and so does the stop.
package final class Checkpoints: Sendable {
    private let core: BrokerCore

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
                for replica in used { core.reconciler.faults.logFault(of: replica) }
                for directory in core.reconciler.directories { directory.retired.tryAgain() }
            },
        ]
    }

    /// Moves the start of a partition's log up, and schedules its checkpoint.
    ///
    /// The answer waits with ``Replica/watch(durableStartBefore:tell:)`` for what this returns.
    package func deleteRecords(
        of replica: Replica, before offset: Offset?
    ) throws(ReplicaError) -> Offset {
        let start = try replica.deleteRecords(before: offset)
        if !replica.isStartDurable(at: start) {
            core.reconciler.directory(of: replica)?.starts.withLock { $0.isDue = true }
            core.signal.wake()
        }
        return start
    }

    /// Writes down what only memory holds of the logs in use, and then the checkpoints.
    ///
    /// It ends as soon as the broker is to stop: the end writes all of it, once the logs are closed.
    ///
    /// - Returns: whether the disk has the checkpoints.
    @discardableResult
    func checkpoint(_ used: [Replica], meanwhile: () -> Void = {}) -> Bool {
        for replica in used {
            if core.isStopping { return false }
            replica.checkpoint()
            core.reconciler.directory(of: replica)?.retirements.proceed()
            meanwhile()
            // Who deletes records waits for this, and not for all logs.
            storeStartsIfDue()
        }
        return store(of: used)
    }

    /// Writes the checkpoints of each data directory; see ``store(of:in:)``.
    ///
    /// - Returns: whether the disks have them.
    @discardableResult
    func store(of used: [Replica]) -> Bool {
        core.reconciler.directories.filter(\.isOnline)
            .map { store(of: core.reconciler.share(of: $0, in: used), in: $0) }
            .allSatisfy(\.self)
    }

    /// Writes the three checkpoints, where they have changed: how far the logs are sound, how far they were
    /// seen, where they begin; of the replicas that are in use.
    ///
    /// One that the disk refuses is written with the next round.
    ///
    /// - Returns: whether the disk has them.
    func store(of used: [Replica], in directory: HostedDirectory) -> Bool {
        let checkpoints = directory.checkpoints
        var new = StoredCheckpoints()
        for replica in used { new.note(replica.checkpointRow) }
        if directory === core.reconciler.directories[0] { new.note(core.quorum.log.checkpoint()) }
        let last = checkpoints.withLock { $0 }
        guard new != last else { return storeStarts(of: used, in: directory) }
        do throws(Errno) {
            var files = Replacements(on: directory.files.disk)
            try new.recoveryPoints.store(.recoveryPoint, with: &files)
            try new.highWatermarks.store(.highWatermark, with: &files)
            try files.place()
            checkpoints.withLock { $0 = new }
        } catch {
            // The old files hold meanwhile, or one of them.
            checkpoints.withLock { $0 = nil }
            return false
        }
        return storeStarts(of: used, in: directory)
    }

    private func removeExpiredFiles(of used: [Replica], now: Timestamp) {
        for replica in used {
            if core.isStopping { return }
            replica.removeExpiredFiles(
                now: now, from: replica.files?.disk ?? core.reconciler.files.disk)
        }
        core.quorum.log.removeExpiredFiles(now: now)
    }

    private func storeStartsIfDue() {
        for directory in core.reconciler.directories where directory.isOnline {
            let isDue = directory.starts.withLock { starts in
                defer { starts.isDue = false }
                return starts.isDue
            }
            guard isDue else { continue }
            storeStarts(
                of: core.reconciler.share(of: directory, in: core.replicas.inUse), in: directory)
        }
    }

    /// Writes the checkpoint of starts, and tells who waits for it.
    ///
    /// For a partition that still has the directory of a deleted log they wait on: until that is removed,
    /// a start of the broker forgets both.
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
        // Rows that no log has any more must go: they would be taken for those of a new topic.
        let hasStored = starts.withLock { $0.hasRows } ?? directory.known.withLock { $0.hasStarts }
        guard !rows.isEmpty || hasStored else { return true }
        do throws(Errno) {
            try checkpoint.store(.logStart, on: directory.files.disk)
            let deleted = directory.retired.deletedStems
            let durable = rows.filter { replica, _ in
                deleted.isEmpty || !deleted.contains(RetiredName.stem(of: replica.partition))
            }
            let (hasRows, isAllDurable) = (!rows.isEmpty, durable.count == rows.count)
            starts.withLock { starts in
                starts.hasRows = hasRows
                if !isAllDurable { starts.isDue = true }
            }
            for (replica, start) in durable { replica.startIsDurable(at: start) }
            return true
        } catch {
            // Who waits for it waits on.
            starts.withLock { $0.isDue = true }
            return false
        }
    }
}
