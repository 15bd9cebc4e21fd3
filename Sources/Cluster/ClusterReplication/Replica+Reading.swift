import Configuration
import EventLoop
package import KafkaProtocol
package import LogEngine
import Syscalls

/// What a fetch asks of a partition.
package struct ReadRequest: Sendable {
    /// The epoch that the asker knows; -1 where it knows none.
    package var currentLeaderEpoch = LeaderEpoch.none
    /// The epoch of the record before the asked offset; -1 where the asker does not tell.
    package var lastFetchedEpoch = LeaderEpoch.none
    package var isolation = Isolation.readUncommitted
    package var maxBytes = Int(Int32.max)
    /// Whether a first batch that is larger than ``maxBytes`` is given all the same.
    package var wholeFirstBatch = true
    /// The broker that asks; -1 for consumers, -2 for one that looks at all there is.
    package var replicaID: Int32 = -1
    /// Whether a follower may answer too (KIP-392).
    package var allowsFollower = false
    /// The number of partitions that a consumer reads; it gets no key that has moved to another of them.
    package var knownPartitionCount: Int32 = 1
    /// Whether a reader of committed records goes on to the high watermark, and itself leaves out the open transactions.
    package var passesOpenTransactions: Bool = false

    package init() {}

    /// Which records a consumer wants to see.
    package enum Isolation: Int8, Sendable {
        case readUncommitted = 0
        case readCommitted = 1
    }
}

/// What a partition answers to a fetch.
package struct ReadResult: Sendable {
    package var highWatermark = Offset.none
    package var lastStableOffset = Offset.none
    package var logStartOffset = Offset.none
    /// The batches, still in their file; nil for none.
    package var slice: FileSlice?
    /// Whether the asker may see more batches behind ``slice``, or some though there is none: they did
    /// not fit, or stand in the next file.
    package var hasMore = false
    /// Of the transactions that the batches belong to, those that were aborted; for readers of
    /// committed records only.
    package var aborted: [AbortedTransaction] = []
    /// The records of ``slice`` that it does not have are moved keys, which the asker must not get.
    package var keyFilter: PartitionKeyFilter?
    /// Whether there are no batches only because the sync is under way that makes acknowledged records
    /// visible, or the switch of a rescaling.
    package var awaitsSync = false
    /// Whether there are no batches only because they are being loaded from the object store.
    package var awaitsTier = false
    /// How far the partition was, for ``Replica/progress(tell:)``.
    package var progress = 0
    /// If the asker is at the end and awaits nothing: the value of ``ReplicaLock/uses`` for which this result holds.
    package var idleAt: Int?
    /// Where the asker's log parts from ours (F-10); then there are no batches.
    package var divergingEpoch: EpochEnd?
    /// The tombstones and markers that the log lacks.
    package var purge = PurgeMark.none
    /// What the asker is to the in-sync set, if it is a follower.
    package var standing = FollowerMembership.member
    package var error: ReplicaError?

    package init() {}
}

/// An epoch and the offset after its last record.
package struct EpochEnd: Sendable, Equatable {
    package let epoch: LeaderEpoch
    package let endOffset: Offset
}

extension Replica {
    /// Reads batches from `offset` on, up to what the asker may see.
    ///
    /// Under the lock only a view of the log is taken; looking for the batches comes after.
    package func read(at offset: Offset, _ request: ReadRequest) -> ReadResult {
        while true {
            var result = ReadResult()
            do throws(ReplicaError) {
                let readSnapshot = try state.withUncountedLock { state throws(ReplicaError) in
                    var readSnapshot = try state.readSnapshot(for: request, at: offset)
                    readSnapshot.lockUses = self.state.uses.value
                    if state.hasScaling {
                        // A follower may learn of the switch late.
                        if request.knownPartitionCount > 1,
                            state.configuration.definition.state.scaling?.attempt != nil
                        {
                            try state.checkLeading()
                        }
                        readSnapshot.hideMovedKeys(
                            of: partition.partition.rawValue, state.configuration, request,
                            at: offset)
                    }
                    if request.replicaID >= 0 {
                        readSnapshot.standing = state.inSync.standing(
                            of: request.replicaID, at: offset)
                    }
                    return readSnapshot
                }
                result = ReadResult(readSnapshot)
                guard readSnapshot.divergingEpoch == nil, !result.awaitsSync else { return result }
                if let tiered = readSnapshot.tiered {
                    try result.take(
                        from: tiered, at: offset, upTo: request.end(readSnapshot), request,
                        for: tierReader)
                    return result
                }
                var deciding = readSnapshot.deciding
                do throws(LogError) {
                    try result.take(from: readSnapshot, at: offset, request)
                    if deciding != nil, try !result.hasTransactions() { deciding = nil }
                } catch {
                    if isOutdated(readSnapshot.view, after: error) { continue }
                    note(readingFailed: error)
                    throw .log(error)
                }
                if let deciding {
                    result = ReadResult(readSnapshot)
                    try result.take(
                        from: deciding, at: offset, upTo: request.end(readSnapshot), request,
                        for: tierReader)
                }
            } catch {
                result.error = error
            }
            return result
        }
    }

    /// Whether a read has failed because its files were removed after the view was taken.
    ///
    /// Then a new view says what is there now, or that the offset is below the start.
    func isOutdated(_ view: LogView?, after error: LogError) -> Bool {
        guard let view, error == .disk(.noSuchFile) else { return false }
        return state.withLock { state in
            // The log of a deleted topic is gone as a whole.
            if case .deleted = state.service { return true }
            return state.log?.isOutdated(view) ?? true
        }
    }

    /// Notes why a read has failed.
    ///
    /// One damaged batch, which may be old, hinders neither producers nor those who read others.
    private func note(readingFailed error: LogError) {
        guard !error.isFinal else { return fail(error) }
        guard case .corruptBatch = error else { return }
        state.withLock { state in state.unreadable = state.unreadable ?? error }
    }

    /// The state that a read needs, copied under the lock so that the search can run without it.
    fileprivate struct ReadSnapshot: Sendable {
        var highWatermark: Offset
        var lastStableOffset: Offset
        var startOffset: Offset
        var endOffset: Offset
        var isFollower: Bool
        /// See ``Replica/endAfterSync``.
        var endAfterSync: Offset?
        var progress: Int
        var divergingEpoch: EpochEnd?
        var purge: PurgeMark
        /// All that a follower lacks, if the log knows without a search where that lies.
        var newest: FileSlice?
        /// Nil where there is nothing to search for.
        var view: LogView?
        /// Where the offset is to be read, if it lies before the log.
        var tiered: TieredRange?
        /// See ``Replica/State/tierDeciding(at:)``.
        var deciding: TieredRange?
        var standing = FollowerMembership.member
        var keyFilter: PartitionKeyFilter?
        var awaitsSwitch: Bool = false
        var lockUses: Int = 0

        /// A closed parent gives nothing, because other brokers may already know of its switch, and serve its children.
        mutating func hideMovedKeys(
            of partition: Int32, _ configuration: TopicConfiguration, _ request: ReadRequest,
            at offset: Offset
        ) {
            guard let scaling = configuration.definition.state.scaling else { return }
            keyFilter = scaling.keyFilter(
                forConsumerOf: partition, among: request.knownPartitionCount, at: offset)
            guard let attempt = scaling.attempt else { return }
            awaitsSwitch =
                attempt.phase == .closed && attempt.hidesMovedKeys
                && attempt.children.upperBound <= request.knownPartitionCount
                && offset >= startOffset && offset < request.end(self)
        }
    }
}

extension ReadResult {
    /// What is answered also where no batch is.
    fileprivate init(_ readSnapshot: Replica.ReadSnapshot) {
        highWatermark = readSnapshot.highWatermark
        lastStableOffset = readSnapshot.lastStableOffset
        logStartOffset = readSnapshot.startOffset
        progress = readSnapshot.progress
        divergingEpoch = readSnapshot.divergingEpoch
        purge = readSnapshot.purge
        standing = readSnapshot.standing
        keyFilter = readSnapshot.keyFilter
        awaitsSync = readSnapshot.awaitsSwitch
    }

    /// Takes the batches from `offset` on, as far as the asker may see them.
    fileprivate mutating func take(
        from readSnapshot: Replica.ReadSnapshot, at offset: Offset, _ request: ReadRequest
    ) throws(LogError) {
        guard offset >= readSnapshot.startOffset, offset <= readSnapshot.endOffset else {
            // A follower that is behind gets the records later: the consumer must not start over.
            if readSnapshot.isFollower, offset > readSnapshot.endOffset { return }
            throw .outOfRange(offset, available: readSnapshot.startOffset..<readSnapshot.endOffset)
        }
        let end = request.end(readSnapshot)
        awaitsSync = request.awaitsSync(at: offset, readSnapshot)
        slice = readSnapshot.newest
        if offset >= end, !awaitsSync { idleAt = readSnapshot.lockUses }
        guard offset < end, let view = readSnapshot.view else { return }
        let found = try view.slice(
            from: offset, upTo: end, maxBytes: request.maxBytes,
            wholeFirstBatch: request.wholeFirstBatch)
        guard let found else {
            // A first batch stays behind only where there is none, or where it does not fit.
            hasMore = !request.wholeFirstBatch
            return
        }
        awaitsSync = false
        slice = found.batches
        hasMore = found.end < end
        if request.seesCommittedOnly {
            aborted = try view.aborted(from: offset, upTo: found.end)
        }
    }
}

extension ReadRequest {
    /// Whether it is a consumer's that leaves out what was aborted.
    var seesCommittedOnly: Bool { replicaID == -1 && isolation == .readCommitted }

    /// Whether a consumer at `offset` will see records as soon as the sync that is under way is done.
    fileprivate func awaitsSync(at offset: Offset, _ readSnapshot: Replica.ReadSnapshot) -> Bool {
        guard replicaID == -1, let end = readSnapshot.endAfterSync, offset < end else {
            return false
        }
        return isolation == .readUncommitted
            || readSnapshot.lastStableOffset == readSnapshot.highWatermark
    }

    /// The offset before which the asker may see records.
    fileprivate func end(_ readSnapshot: Replica.ReadSnapshot) -> Offset {
        switch (replicaID, isolation) {
        case (-1, .readUncommitted): readSnapshot.highWatermark
        case (-1, .readCommitted):
            passesOpenTransactions ? readSnapshot.highWatermark : readSnapshot.lastStableOffset
        default: readSnapshot.endOffset
        }
    }
}

extension Replica.State {
    fileprivate func readSnapshot(
        for request: ReadRequest, at offset: Offset
    ) throws(ReplicaError) -> Replica.ReadSnapshot {
        if request.allowsFollower { try checkService() } else { try checkLeading() }
        try check(request.currentLeaderEpoch)
        var snapshot: Replica.ReadSnapshot = Replica.ReadSnapshot(
            highWatermark: highWatermark, lastStableOffset: lastStableOffset,
            startOffset: startOffset, endOffset: endOffset, isFollower: isFollowing,
            endAfterSync: endAfterSync,
            progress: progress.total,
            divergingEpoch: try divergence(of: request, at: offset),
            purge: log?.purge ?? .none,
            tiered: tier?.range(holding: offset, before: localStart(for: request)),
            deciding: request.seesCommittedOnly ? tierDeciding(at: offset) : nil)
        // A consumer's search reads the headers of the batches, and so finds damage that a copy can mend.
        if request.replicaID >= 0 {
            snapshot.newest = log?.newest(from: offset, maxBytes: request.maxBytes)
        }
        if offset < request.end(snapshot), snapshot.newest == nil { snapshot.view = log?.view() }
        return snapshot
    }

    private func localStart(for request: ReadRequest) -> Offset? {
        request.replicaID == -1 ? startOfOwnRecords : log?.startOffset
    }

    /// Where the asker's log parts from ours; nil where it does not.
    func divergence(
        of request: ReadRequest, at offset: Offset
    ) throws(ReplicaError) -> EpochEnd? {
        guard request.lastFetchedEpoch.rawValue >= 0 else { return nil }
        guard let end = epochEnd(of: request.lastFetchedEpoch) else {
            throw .unknownLastFetchedEpoch
        }
        // Whoever reads below the start is told so later.
        guard offset >= startOffset else { return nil }
        if request.replicaID >= 0, endsInTier(request.lastFetchedEpoch) { throw .movedToTier }
        return end.epoch < request.lastFetchedEpoch || end.endOffset < offset ? end : nil
    }

    /// The end of the largest epoch that is not newer; the epoch in force counts as known.
    func epochEnd(of epoch: LeaderEpoch) -> EpochEnd? {
        guard epoch.rawValue >= 0, epoch <= leaderEpoch else { return nil }
        if epoch == leaderEpoch { return EpochEnd(epoch: epoch, endOffset: endOffset) }
        guard let log else { return EpochEnd(epoch: epoch, endOffset: .zero) }
        return log.epochs.endOffset(for: epoch, logEnd: endOffset).map {
            EpochEnd(epoch: $0.epoch, endOffset: $0.startOffset)
        }
    }
}
