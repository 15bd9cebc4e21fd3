import Bytes
package import ClusterMetadata
import Configuration
package import EventLoop
package import KafkaProtocol
package import LogEngine
package import Syscalls

/// Reopens a log whose opening or truncation failed for lack of disk space or file descriptors (ST4, ST5).
extension Replica {
    /// Whether ``reopen(on:startIfEmpty:now:clearPlace:)`` is due.
    package var isInterrupted: Bool { state.withLock { $0.isInterrupted } }

    /// Arranges to wake the loop when a leader's log that is still waiting to be opened stops waiting.
    ///
    /// - Returns: whether it waits.
    package func watchOpening(tell mailbox: Mailbox<LoopEvent>) -> Bool {
        state.withLock { state in
            guard state.isLeading, state.service.failure == .disk(.inProgress) else { return false }
            state.watch(mailbox)
            return true
        }
    }

    /// Opens the log as a start after a crash would; a follower's leader then says again where their logs part.
    ///
    /// `clearPlace` sets aside the directory of another topic. The caller waits for the disk.
    ///
    /// - Returns: what has to be done before this broker can lead.
    package func reopen(
        on broker: Int32, startIfEmpty: Offset = .zero, now: Timestamp,
        clearPlace: () throws(Errno) -> Void = {}
    ) throws(LogError) -> Truncation? {
        defer { wakeWatchers() }
        let beginning = try state.withLock { state throws(LogError) -> EpochBeginning? in
            guard state.isInterrupted else { return nil }
            do throws(LogError) {
                do throws(Errno) { try clearPlace() } catch { throw .disk(error) }
                try state.reopen(partition, of: topicID, startIfEmpty: startIfEmpty, now: now)
            } catch {
                state.service = Service(after: error)
                throw error
            }
            let leader = if case .following(let id, _) = state.role { id } else { broker }
            return state.begin(state.leaderEpoch, under: leader, on: broker)
        }
        return beginning.flatMap(carryOut)
    }
}

extension Replica.State {
    fileprivate var isInterrupted: Bool {
        if case .interrupted = service { true } else { false }
    }

    fileprivate mutating func reopen(
        _ partition: TopicPartition, of topicID: Uuid, startIfEmpty: Offset, now: Timestamp
    ) throws(LogError) {
        guard let files else { throw .outOfService }
        let row = checkpointRow(of: partition)
        let history = LogHistory(
            isClean: false, recoveryPoint: row?.recoveryPoint ?? .zero,
            highWatermark: row?.highWatermark ?? .zero, logStart: checkpointStart,
            cleanedTo: cleanedTo)
        if let cut = log {
            log = try cut.reopened(
                history.plan(isSync: configuration.durability == .sync), now: now)
        } else {
            try open(
                partition, of: topicID, in: files, history, startIfEmpty: startIfEmpty, now: now)
        }
        service = .online
        unopened = nil
        checkpointLimits = nil
        opened = Replica.Extent()
        configure(configuration)
        takeOverEnd()
        log?.advanced(highWatermark: highWatermark)
    }
}
