import ClusterMetadata
package import ClusterReplication
import Configuration
package import KafkaProtocol
import LogEngine
package import Syscalls
import Telemetry

/// Moves replicas between the data directories of this broker (KIP-113).
///
/// ``MarkedCopies`` keeps the state of each copy on the disk. What a crash leaves is sorted out by ``DirectoryAssigner``.
package final class DirectoryMover: Sendable {
    private let core: BrokerCore
    private let checkpoints: Checkpoints
    private let cleaner: LogCleaner
    private let moving = Monitor(ReplicaMoves())

    init(_ core: BrokerCore, checkpoints: Checkpoints, cleaner: LogCleaner) {
        self.core = core
        self.checkpoints = checkpoints
        self.cleaner = cleaner
    }

    /// Whether replicas can move.
    package var hasSeveralDirectories: Bool {
        core.storage.directories.count { $0.takesPartitions } > 1
    }

    /// The moves that have not ended.
    var moves: [ReplicaMoves.Move] { moving.withLock { $0.all } }

    /// The maximum rate of all moves together.
    package var moveBytesPerSecond: Int64 {
        core.settings.configuration(in: core.image).replication.moveBytesPerSecond
    }

    /// Starts to move a replica to the directory with this path, or ends a move if it is there already.
    ///
    /// - Returns: ``ErrorCode/none``, or why it cannot move.
    package func move(_ replica: Replica, to path: String) -> ErrorCode {
        // This request is newer than any that a restart has interrupted.
        resumeMoves()
        guard !core.storage.unusable.contains(path) else { return .kafkaStorageError }
        let target = core.storage.directories.first { $0.takesPartitions && $0.path == path }
        guard let target else { return .logDirNotFound }
        guard target.isOnline, replica.status.isOnline else { return .kafkaStorageError }
        let source = core.storage.directory(of: replica)
        moving.withLock { $0.request(replica, from: source, to: target) }
        moving.wakeAll()
        return .none
    }

    // MARK: Copying

    /// Waits until there is something to copy.
    ///
    /// - Returns: false once the broker stops.
    package func waitForMoves() -> Bool {
        let goesOn = moving.wait(milliseconds: 200) { state -> Bool? in
            if state.isStopping { return false }
            return state.isEmpty ? nil : true
        }
        return goesOn ?? true
    }

    /// Copies a part of each log that moves.
    ///
    /// One thread at a time; `progress` is told of the bytes, and may wait.
    ///
    /// - Returns: whether there may be more to copy now.
    package func copyMoving(now: Timestamp, progress: (Int) -> Void = { _ in }) -> Bool {
        for move in moving.withLock({ $0.all(in: .waiting) }) {
            if move.isCancelled || !move.target.isOnline {
                dropResumedCopy(of: move.replica, in: move.target)
                forget(move)
            } else {
                begin(move, now: now)
            }
        }
        var hasMore = false
        for move in moving.withLock({ $0.all(in: .copying) }) {
            do throws(LogError) {
                guard !move.isCancelled else { throw .outOfService }
                if let failure = move.target.failure { throw .disk(failure.error) }
                let count = try move.replica.copyNext(now: now)
                progress(count)
                try move.replica.checkpointCopy(on: move.target.files.disk) {
                    checkpoint throws(LogError) in
                    try move.target.copies.store(checkpoint, of: move.replica.partition)
                }
                if count > Self.shortRemainder { hasMore = true } else { try announce(move) }
            } catch {
                end(move, because: error, now: now)
            }
        }
        return hasMore
    }

    /// A copy that lacks only so many bytes is completed at once.
    private static let shortRemainder = 256 << 10

    private func begin(_ move: ReplicaMoves.Move, now: Timestamp) {
        let partition = move.replica.partition
        // Compaction would remove records that the copy has, and the marks of their deletion.
        guard cleaner.pause(partition) else { return }
        do throws(LogError) {
            if !move.replica.hasCopy(in: move.target.files) {
                try move.replica.beginCopy(in: move.target.files, now: now) { () throws(Errno) in
                    try move.target.copies.begin(partition, of: move.replica.topicID)
                }
            }
            moving.withLock { $0.set(.copying, of: move) }
            core.brokerLog.log.info(
                "moving a partition to another data directory",
                [
                    "partition": "\(partition)", "directory": move.target.path,
                    "copied": "\(move.replica.progress(ofCopyIn: move.target.files).byteCount)",
                ])
        } catch {
            end(move, because: error, now: now)
        }
    }

    /// Syncs a copy, and tells the controller where the replica will be; after that the copy is ready.
    private func announce(_ move: ReplicaMoves.Move) throws(LogError) {
        try move.replica.syncCopy(on: move.target.files.disk)
        let key = PartitionKey(move.replica)
        let assigned = core.image.topics[key.topic]?.anyPartition(key.partition)?.directory(
            on: core.nodeID)
        guard assigned == move.target.id else {
            return core.storage.assignments.withLock { $0.note(move.target.id, of: key) }
        }
        moving.withLock { $0.set(.ready, of: move) }
        core.signal.wake()
    }

    // MARK: The end

    /// Lets complete copies take the places of their logs; between checkpoints, which are written by the same thread.
    var tasks: [PeriodicTask] {
        [
            PeriodicTask { [self] round in
                if core.isServing { resumeMoves() }
                for move in moving.withLock({ $0.all(in: .ready) }) {
                    complete(move, now: round.wallTime)
                }
            }
        ]
    }

    /// Goes on with the moves that the end of the process has interrupted.
    private func resumeMoves() {
        for (replica, directory) in core.storage.takeInterruptedMoves()
        where move(replica, to: directory.path) != .none {
            dropResumedCopy(of: replica, in: directory)
        }
    }

    /// Gives up the copy that a start has taken up, if there is one.
    private func dropResumedCopy(of replica: Replica, in directory: HostedDirectory) {
        guard replica.hasCopy(in: directory.files) else { return }
        replica.dropCopy { try? directory.copies.discard(replica.partition) }
    }

    private func complete(_ move: ReplicaMoves.Move, now: Timestamp) {
        let replica = move.replica
        guard let source = core.storage.directory(of: replica), move.target.isOnline,
            !moving.withLock({ $0.isCancelled(move) })
        else { return end(move, because: .outOfService, now: now) }
        let old = RetiredName(
            partition: replica.partition, topicID: replica.topicID, kind: .deleted
        ).description
        // Records that were deleted during the move are in the copy.
        guard
            checkpoints.storeStarts(
                of: core.storage.share(of: move.target, in: core.replicas.inUse) + [replica],
                in: move.target)
        else { return end(move, because: .full, now: now) }
        do throws(LogError) {
            // Nothing is acknowledged while one disk may have what the other lacks.
            try core.syncs.pausing(replica) { () throws(LogError) in
                try replaceLog(of: move, on: source.files.disk, renaming: old, now: now)
            }
        } catch {
            return end(move, because: error, now: now)
        }
        source.count(-1)
        move.target.count(1)
        source.retired.removeLater(old)
        _ = checkpoints.store(
            of: core.storage.share(of: move.target, in: core.replicas.inUse), in: move.target)
        try? move.target.copies.adopt(replica.partition)
        cleaner.resume(replica.partition)
        moving.withLock { $0.end(move) }
        core.brokerLog.log.info(
            "moved a partition to another data directory",
            ["partition": "\(replica.partition)", "directory": move.target.path])
    }

    /// Completes the copy, and gives the old log on `source` the name `old`.
    private func replaceLog(
        of move: ReplicaMoves.Move, on source: any Disk, renaming old: String, now: Timestamp
    ) throws(LogError) {
        let replica = move.replica
        let copies = move.target.copies
        while try replica.copyNext(now: now) > 0 {}
        try replica.syncCopy(on: move.target.files.disk)
        do throws(Errno) {
            try copies.complete(replica.partition, of: replica.topicID)
        } catch {
            throw .disk(error)
        }
        try replica.replaceLogByCopy(now: now) { () throws(Errno) in
            try source.rename(replica.partition.description, orMake: old)
        }
        do throws(Errno) {
            try source.syncDirectory("")
        } catch {
            // The old directory may be back after a restart. Without the marker the metadata decides.
            if (try? copies.adopt(replica.partition)) == nil { replica.fail(.disk(error)) }
        }
    }

    /// Gives a move up.
    ///
    /// A copy begins anew if its log was cut meanwhile, or has deleted records that it lacks.
    private func end(_ move: ReplicaMoves.Move, because error: LogError, now: Timestamp) {
        let replica = move.replica
        // What the disk refuses stays marked as a copy.
        replica.dropCopy { try? move.target.copies.discard(replica.partition) }
        cleaner.resume(replica.partition)
        if error == .outOfService, replica.status.isOnline,
            !moving.withLock({ $0.isCancelled(move) })
        {
            return moving.withLock { $0.set(.waiting, of: move) }
        }
        forget(move)
        guard error != .outOfService else { return }
        core.brokerLog.log.error(
            "cannot move a partition to another data directory",
            [
                "partition": "\(replica.partition)", "directory": move.target.path,
                "reason": "\(error)",
            ])
    }

    /// Forgets a move without a copy; the controller may have been told of it.
    private func forget(_ move: ReplicaMoves.Move) {
        if let source = core.storage.directory(of: move.replica) {
            core.storage.assignments.withLock {
                $0.note(source.id, of: PartitionKey(move.replica))
            }
        }
        moving.withLock { $0.end(move) }
    }

    /// Makes ``waitForMoves()`` return false.
    func stop() {
        moving.withLock { $0.isStopping = true }
        moving.wakeAll()
    }
}

extension Disk {
    /// Renames a directory; without one, makes an empty one with the new name.
    fileprivate func rename(_ directory: String, orMake name: String) throws(Errno) {
        do throws(Errno) {
            try rename(directory, to: name)
        } catch .noSuchFile {
            try makeDirectory(name)
        }
    }
}
