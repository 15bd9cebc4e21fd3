package import ClusterMetadata
import Configuration
package import EventLoop
package import KafkaProtocol
import Syscalls

extension Replica {
    /// Arranges to wake the loop at the next advance, unless the high watermark has reached `goal` or this broker no
    /// longer leads.
    ///
    /// A replica holds at most one watch for each loop, and it fires once. So a wait that times out leaves nothing to
    /// cancel, and no wake-up is lost. The loop itself knows which requests wait.
    ///
    /// - Returns: whether there is something to wait for.
    package func watch(before goal: Offset, tell mailbox: Mailbox<LoopEvent>) -> Bool {
        state.withLock { state in
            guard state.isOnline, state.isLeading, state.highWatermark < goal else {
                return false
            }
            state.watch(mailbox)
            return true
        }
    }

    /// As ``watch(before:tell:)``, for the last stable offset: records of a transaction that is open
    /// wake nobody, its marker does.
    package func watch(stableBefore goal: Offset, tell mailbox: Mailbox<LoopEvent>) -> Bool {
        state.withUncountedLock { state in
            guard state.isOnline, state.lastStableOffset < goal else { return false }
            state.stableWatchers.insert(LoopWatch(mailbox))
            state.stableGoal = min(state.stableGoal, goal)
            return true
        }
    }

    /// Arranges to wake the loop when a reader may see more or something else, and says how far the
    /// partition is.
    ///
    /// A later value that is larger by `n` means that at most `n` bytes were added; see ``ReadResult/progress``.
    package func progress(tell mailbox: Mailbox<LoopEvent>) -> Int {
        state.withUncountedLock { state in
            state.watch(mailbox)
            return state.progress.total
        }
    }

    /// Where the log will end for consumers when the sync that is under way is done.
    ///
    /// Records that were acknowledged with acks=1 lie between the high watermark and this offset. A request that must
    /// see them waits for it, because Apache Kafka shows them at once if they need no replication.
    ///
    /// - Returns: nil where consumers see everything, or where other brokers must have the records first.
    package var endAfterSync: Offset? { state.withLock { $0.endAfterSync } }

    /// Whether acks=all waits for other brokers, and not only for this broker's disk.
    package var awaitsOthers: Bool { state.withLock { !$0.inSync.isAlone } }

    /// The end of what is committed while this broker leads, in that epoch if one is given; nil if it does not.
    ///
    /// Whoever waits for records of its own looks here. When the epoch is over, another leader may have committed
    /// different records at the same offsets.
    package func committedEnd(inEpoch epoch: LeaderEpoch? = nil) -> Offset? {
        state.withLock { state in
            guard state.isLeading, epoch == nil || epoch == state.leaderEpoch else { return nil }
            return state.highWatermark
        }
    }

    /// Whether this broker leads, and has committed everything before `goal`.
    package func hasCommitted(_ goal: Offset, inEpoch epoch: LeaderEpoch? = nil) -> Bool {
        committedEnd(inEpoch: epoch).map { $0 >= goal } ?? false
    }

    /// Whether this broker leads in `epoch` or later, and its high watermark covers all that earlier leaders committed.
    package func hasTakenOver(since epoch: LeaderEpoch) -> Bool {
        state.withLock { state in
            guard state.isOnline, case .leading(let own, let start) = state.role else {
                return false
            }
            return own >= epoch && state.highWatermark >= start
        }
    }

    /// What has become of a batch that was appended here.
    package enum BatchOutcome {
        /// It is committed, and on this broker's disk whatever the topic's durability.
        case durable
        case underWay
        /// Nobody can say: the log is out of service, or the epoch is over.
        case lost
    }

    /// Returns the outcome of an append; while it is pending, requests a sync and arranges to wake `mailbox`.
    package func fate(of batch: AppendedBatch, tell mailbox: Mailbox<LoopEvent>?) -> BatchOutcome {
        let fate: BatchOutcome = state.withLock { state in
            guard state.isOnline, state.isLeading, state.leaderEpoch == batch.leaderEpoch else {
                return .lost
            }
            guard state.highWatermark < batch.end || state.durableEnd < batch.end else {
                return .durable
            }
            state.hurry(to: batch.end)
            if let mailbox { state.watch(mailbox) }
            return .underWay
        }
        if fate == .underWay { requestSync() }
        return fate
    }

    /// Why waiting for the high watermark would be in vain; nil where it is not.
    package func obstacle(inEpoch epoch: LeaderEpoch) -> ReplicaError? {
        state.withLock { state in
            do throws(ReplicaError) {
                try state.checkLeading()
                return state.leaderEpoch == epoch
                    ? nil : .notLeader(leader: -1, epoch: state.leaderEpoch)
            } catch {
                return error
            }
        }
    }

    /// Has every request that waits for this replica look again.
    package func wakeWatchers() { tell(state.withLock { $0.takeWatchers() }) }
}

extension Replica.State {
    /// See ``Replica/endAfterSync``.
    var endAfterSync: Offset? {
        guard isOnline, isLeading, configuration.durability == .sync, inSync.isAlone,
            minInsyncReplicas <= 1, endOffset > highWatermark
        else { return nil }
        return endOffset
    }

    /// Puts a loop on the list, once.
    mutating func watch(_ mailbox: Mailbox<LoopEvent>) {
        watchers.insert(LoopWatch(mailbox))
    }
}
