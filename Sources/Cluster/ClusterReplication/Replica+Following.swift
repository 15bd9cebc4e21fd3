import Configuration
package import KafkaProtocol
package import LogEngine
package import Syscalls

/// The follower's side of replication: where to fetch from, and how to apply the leader's response.
///
/// Fetched batches are appended unchanged, and the leader's high watermark and log start are adopted. Each append
/// checks the leader epoch and the log's end under the lock, so a stale response cannot change the log.
extension Replica {
    /// From where a follower fetches.
    package struct FetchPosition: Sendable, Equatable {
        /// The end of the follower's log.
        package let offset: Offset
        package let startOffset: Offset
        let leaderEpoch: LeaderEpoch
        /// The epoch of the last record; -1 for none.
        let lastEpoch: LeaderEpoch
        let highWatermark: Offset

        /// Where the first of these batches begins, if the log is empty and starts inside it.
        ///
        /// DeleteRecords can leave the start of the leader's log there.
        func base(ofStraddling batches: ArraySlice<UInt8>) -> Offset? {
            guard startOffset == offset else { return nil }
            let bytes = unsafe batches.span.bytes
            guard let header = RecordBatchHeader(bytes), header.hasPossibleOffsets,
                header.baseOffset < offset, header.nextOffset > offset
            else { return nil }
            return header.baseOffset
        }
    }

    /// From where to fetch in an epoch; nil if the replica does not follow in it.
    ///
    /// The leader takes the offset for the end of what is stored here: see ``hasStored(_:)``.
    package func fetchPosition(in epoch: LeaderEpoch) -> FetchPosition? {
        state.withLock { $0.fetchPosition(in: epoch) }
    }

    /// What a leader says of its log with each fetch.
    package struct LeaderPosition: Sendable {
        package let highWatermark: Offset
        package let startOffset: Offset
        var purge = PurgeMark.none

        package init(highWatermark: Offset, startOffset: Offset, purge: PurgeMark = PurgeMark.none)
        {
            self.highWatermark = highWatermark
            self.startOffset = startOffset
            self.purge = purge
        }
    }

    /// Appends what the leader of an epoch has sent from an offset on, and takes over its high watermark and the
    /// start of its log.
    ///
    /// - Returns: the end of the log, if records were appended; the next fetch waits until they are on the disk.
    /// - Throws: ``ReplicaError/notLeader(leader:epoch:)`` if the replica does not follow in the epoch any more.
    package func append(
        fetched bytes: ArraySlice<UInt8>, from offset: Offset, in epoch: LeaderEpoch,
        _ leader: LeaderPosition, now: Timestamp
    ) throws(ReplicaError) -> Offset? {
        let batches = unsafe bytes.span.bytes
        let (end, loops) = try appending { state throws(ReplicaError) in
            guard state.follows(in: epoch) else {
                throw .notLeader(leader: -1, epoch: state.leaderEpoch)
            }
            // The response must be for the current end of the log, or appending it would create a gap the leader lacks.
            guard state.endOffset == offset else {
                throw .log(.outOfOrder(offset, expected: state.endOffset))
            }
            state.log?.follow(leader.purge)
            var end: Offset?
            if batches.byteCount > 0 {
                try state.noteGaps(in: batches, below: leader.highWatermark)
                end = try state.append(copyOf: batches, now: now)
            }
            return (end, try state.follow(leader))
        }
        tell(loops)
        return end
    }

    /// Whether a follower's records before `offset` count as stored: on the disk, or written if the topic
    /// does not wait for disks.
    func hasStored(_ offset: Offset) -> Bool {
        state.withLock { !$0.isOnline || $0.acknowledgedEnd >= offset }
    }

    /// Whether its copying is slowed down: `broker` is this one.
    func isThrottled(as broker: Int32) -> Bool {
        let index = partition.partition.rawValue
        return state.withLock { state in
            state.configuration.followerThrottledReplicas.contains(index, on: broker)
                && !state.inSync.members.contains(broker)
        }
    }
}

extension Replica.State {
    /// Whether another broker leads.
    var isFollowing: Bool {
        if case .following(let leader, _) = role { leader >= 0 } else { false }
    }

    func follows(in epoch: LeaderEpoch) -> Bool {
        isOnline && isFollowing && leaderEpoch == epoch
    }

    func fetchPosition(in epoch: LeaderEpoch) -> Replica.FetchPosition? {
        guard follows(in: epoch), !isOfAbandonedHistory, let log else { return nil }
        // The log may still buffer batches from the time when this broker led.
        try? log.writeHeld()
        let end = log.endOffset
        let last = end > startOffset ? log.epochs.epoch(at: end.advanced(by: -1)) : nil
        return Replica.FetchPosition(
            offset: end, startOffset: startOffset, leaderEpoch: epoch, lastEpoch: last ?? .none,
            highWatermark: highWatermark)
    }

    /// Appends whole batches, after their checksums were found right.
    fileprivate mutating func append(
        copyOf batches: RawSpan, now: Timestamp
    ) throws(ReplicaError) -> Offset {
        guard let log else { throw .log(.outOfService) }
        usage.begin()
        do throws(LogError) {
            try log.append(copiesOf: batches, now: now)
            isFull = false
            return log.endOffset
        } catch {
            note(error)
            throw .log(error)
        }
    }

    /// Raises the horizon of the log before it gets batches that the leader has compacted.
    fileprivate mutating func noteGaps(
        in batches: RawSpan, below leaderHighWatermark: Offset
    ) throws(ReplicaError) {
        // A follower that keeps up gets its records before they are committed, and so before they are compacted.
        guard let log, endOffset < leaderHighWatermark, batches.lacksRecords(from: log.endOffset)
        else { return }
        log.horizon.raise(to: CompactionHorizon(end: leaderHighWatermark, epoch: leaderEpoch))
        do throws(LogError) {
            try log.storeMarks()
        } catch {
            note(error)
            throw .log(error)
        }
    }

    /// Takes over what the leader says of its log.
    fileprivate mutating func follow(
        _ leader: Replica.LeaderPosition
    ) throws(ReplicaError) -> [LoopWatch] {
        // The next answer tries again; until then only a crash loses the mark.
        try? log?.storeMarks()
        if leader.startOffset > startOffset, let log {
            try deleteRecords(before: leader.startOffset, of: log)
        }
        let end = min(leader.highWatermark, endOffset)
        guard end > highWatermark else { return [] }
        raiseHighWatermark(to: end)
        log?.advanced(highWatermark: end)
        progress.noteChange()
        return takeClientWatchers()
    }
}
