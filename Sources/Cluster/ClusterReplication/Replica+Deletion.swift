package import ClusterMetadata
import Configuration
package import EventLoop
package import KafkaProtocol
import LogEngine
import Syscalls

extension Replica {
    /// Moves the log's start up to `offset`, or to the high watermark where it is nil.
    ///
    /// The records are gone for readers on return. They stay gone once ``isStartDurable(at:)``.
    /// With `followsSource`, a mirror deletes what the other cluster has deleted, whatever its own settings keep.
    ///
    /// - Returns: the new start.
    package func deleteRecords(
        before offset: Offset?, followsSource: Bool = false
    ) throws(ReplicaError) -> Offset {
        let (start, loops) = try state.withLock { state throws(ReplicaError) in
            try state.checkLeading()
            try state.checkWritable(by: .coordinator)
            if !followsSource { try state.checkUnclosed() }
            try state.raiseStart(
                to: offset ?? state.highWatermark,
                isForced: followsSource && state.configuration.definition.isMirror)
            return (state.startOffset, state.takeWatchers())
        }
        requestSync()
        tell(loops)
        return start
    }

    /// Whether the records before `offset` stay deleted whatever happens, also under the next leader.
    package func isStartDurable(at offset: Offset) -> Bool {
        state.withLock { $0.isStartDurable(at: offset) }
    }

    /// Arranges to wake the loop when the records before `offset` stay deleted, unless they do already.
    ///
    /// - Returns: whether there is something to wait for.
    package func watch(
        durableStartBefore offset: Offset, tell mailbox: Mailbox<LoopEvent>
    ) -> Bool {
        state.withLock { state in
            guard state.isOnline, state.isLeading, !state.isStartDurable(at: offset) else {
                return false
            }
            state.watch(mailbox)
            return true
        }
    }

    /// Notes that a follower has deleted all records before `start`.
    package func note(start: Offset, of follower: Int32) {
        tell(
            state.withLock {
                $0.inSync.note(start: start, of: follower) ? $0.takeClientWatchers() : []
            })
    }

    /// The start of the log is on the disk, in its checkpoint.
    package func startIsDurable(at start: Offset) {
        let loops = state.withLock { state in
            guard state.durableStart < start else { return [LoopWatch]() }
            state.durableStart = start
            return state.takeClientWatchers()
        }
        tell(loops)
    }

    /// The number of the topic's closing, once all records of the log are stable; no further one can follow.
    package var settledClosing: Int64? {
        state.withLock {
            $0.lastStableOffset == $0.log?.endOffset
                ? $0.configuration.definition.state.closing : nil
        }
    }

    /// Takes the replica out of service for ever: its topic was deleted.
    package func endService() {
        endCommits()
        let loops = state.withLock { state in
            state.service = .deleted
            state.log?.abandon()
            state.copy?.log.abandon()
            return state.takeWatchers()
        }
        tell(loops)
    }

    /// Lets go of the log, after ``endService()``.
    ///
    /// - Returns: whether checkpoints may tell of it.
    package func retire() -> Bool {
        state.withLock { state in
            defer {
                state.log = nil
                state.unopened = nil
            }
            return state.hasPast
        }
    }
}

extension Replica.State {
    /// Refuses records while the topic is closed.
    ///
    /// Producers retry, since the topic may open again. A transaction must fail instead, because the table waits for its end.
    func checkOpen(isTransactional: Bool) throws(ReplicaError) {
        guard configuration.definition.state.closing != nil else { return }
        throw isTransactional ? .policyViolation : .notLeader(leader: -1, epoch: leaderEpoch)
    }

    /// Deletes the records before an offset, also those that only the object store has.
    mutating func deleteRecords(before offset: Offset, of log: PartitionLog) throws(ReplicaError) {
        tier?.deletedBefore = offset
        do throws(LogError) {
            try dropRecords(before: offset, of: log)
        } catch {
            note(error)
            throw .log(error)
        }
    }

    fileprivate mutating func raiseStart(to goal: Offset, isForced: Bool) throws(ReplicaError) {
        let policy = configuration.cleanupPolicy
        guard isForced || policy.contains(.delete) || !policy.contains(.compact) else {
            throw .policyViolation
        }
        guard goal >= .zero, goal <= highWatermark else {
            throw .log(.outOfRange(goal, available: startOffset..<highWatermark))
        }
        guard let log, goal > startOffset else { return }
        // An input keeps the changes that its table lacks.
        guard isForced || configuration.definition.mergeInput == nil || goal <= mergedEnd else {
            throw .policyViolation
        }
        recordedStart = max(recordedStart, goal)
        try deleteRecords(before: goal, of: log)
    }
}
