package import ClusterMetadata
import Configuration
package import KafkaProtocol
package import LogEngine
package import LogTier
package import ObjectStorage
package import Syscalls

/// What the object store holds of the partition.
extension Replica {
    /// Takes over what the metadata log says of the object store; `log` is nil if this broker has none.
    package func follow(tierOf image: PartitionImage, isTiered: Bool, _ log: TieredLog?) {
        state.withLock { $0.follow(image, isTiered: isTiered, log) }
    }

    /// Has all who wait here read again when something was loaded.
    var tierReader: TierReader {
        TierReader(ObjectIdentifier(self)) { [weak self] in
            guard let self else { return }
            tell(state.withLock { $0.takeWatchers() })
        }
    }

    /// Where a follower goes on whose leader has no records near its end any more; nil if that is not known yet.
    ///
    /// `whenLoaded` runs when another call can get further.
    func startBehindTier(whenLoaded: @escaping @Sendable () -> Void) -> Divergence? {
        let found = state.withLock { state -> (TieredRange, ObjectIdentifier)? in
            guard let tier = state.tier, let pointer = tier.pointer,
                state.log?.agrees(with: pointer) == false
            else { return nil }
            return (TieredRange(source: tier.log, pointer: pointer), ObjectIdentifier(tier))
        }
        guard let (range, id) = found else { return nil }
        do throws(ReadPending) {
            return .tiered(
                end: range.pointer.endOffset,
                try range.log.producers(
                    atEndOf: range.pointer, for: TierReader(id, tell: whenLoaded)))
        } catch {
            return nil
        }
    }

    // MARK: The leader's rounds

    /// A step that is due in the object store.
    package enum TierStep {
        case round(TierRound, LeaderEpoch)
        /// The controller is to be asked for a new pointer.
        case ask(TierCopying.Proposal)
        /// The store is to show the segments from this offset on, which this process has not uploaded.
        case confirm(TieredLog, TierPointer, from: Offset)
    }

    /// A lost segment is looked for again after so long.
    private static let confirmationMs: Int64 = 60_000

    /// Begins what is due.
    package func takeTierStep(at now: Instant, trustedTime: Timestamp) -> TierStep? {
        let (step, last) = state.withLock { ($0.takeTierStep(at: now), $0.tier?.lastRound) }
        guard case .round(let round, _)? = step else { return step }
        guard round.isDue(now: trustedTime, after: last?.isSettled == true ? last?.basis : nil)
        else {
            state.withLock { $0.tier?.copying.end() }
            return nil
        }
        let basis = round.basis
        state.withLock { $0.tier?.lastRound = (basis, false) }
        return step
    }

    /// Does the step ``TierStep/confirm(_:_:from:)``; the caller may wait for the object store.
    package func confirm(
        _ pointer: TierPointer, from start: Offset, in log: TieredLog, at now: Instant,
        restMs: (Int) -> Int64
    ) throws(ObjectStoreError) {
        var end = start
        let result = Result { () throws(ObjectStoreError) in try log.confirm(pointer, from: &end) }
        state.withLock { state in
            guard let tier = state.tier else { return }
            let reached = min(end, pointer.endOffset, tier.pointer?.endOffset ?? .zero)
            // Without the manifest nothing is confirmed, also if the log begins behind it.
            if end > start || (try? result.get()) != nil { tier.confirmedEnd = reached }
            guard case .success = result else { return tier.copying.fail(at: now, restMs: restMs) }
            tier.nextConfirmation =
                end < pointer.endOffset ? now.advanced(byMilliseconds: Self.confirmationMs) : nil
            tier.copying.end()
        }
        try result.get()
    }

    /// Whether the controller has not decided about a pointer yet.
    package var awaitsTierPointer: Bool {
        state.withLock { $0.tier?.copying.isProposing ?? false }
    }

    /// Ends a round.
    ///
    /// - Returns: what the controller is to be asked for.
    package func end(
        _ result: Result<TierPointer?, TierFailure>, in epoch: LeaderEpoch, at now: Instant,
        restMs: (Int) -> Int64
    ) -> TierCopying.Proposal? {
        state.withLock { state in
            guard let tier = state.tier else { return nil }
            guard state.isLeading, state.leaderEpoch == epoch, tier.copying.isInTime(at: now) else {
                tier.copying.end()
                return nil
            }
            switch result {
            case .success(nil):
                tier.lastRound?.isSettled = true
                tier.copying.end()
            case .success(let pointer?): return tier.propose(pointer, in: epoch, at: now)
            case .failure(let failure):
                if case .log(.corruptBatch(let offset)) = failure {
                    state.unreadable = state.unreadable ?? .corruptBatch(at: offset)
                }
                tier.copying.fail(at: now, restMs: restMs)
            }
            return nil
        }
    }

    /// The epoch of the partition that this broker knows.
    package var partitionEpoch: Int32 { state.withLock { $0.inSync.partitionEpoch } }
}

extension ReplicaTier {
    /// Notes a pointer that the controller is to take; nil if nothing is to be left.
    fileprivate func propose(
        _ pointer: TierPointer?, in epoch: LeaderEpoch, at now: Instant
    ) -> TierCopying.Proposal {
        let proposal = TierCopying.Proposal(
            pointer: pointer, previous: self.pointer, leaderEpoch: epoch, askedAt: now)
        copying.propose(proposal)
        // The round has checked its own uploads.
        let end = pointer?.endOffset ?? .zero
        confirmedEnd =
            confirmedEnd < self.pointer?.endOffset ?? .zero ? min(confirmedEnd, end) : end
        return proposal
    }
}

extension Replica.State {
    /// Whether the object store has records of the partition, or is to get some.
    package var isTiered: Bool { configuration.remoteStorageEnable || tier?.pointer != nil }

    fileprivate mutating func follow(_ image: PartitionImage, isTiered: Bool, _ log: TieredLog?) {
        if tier == nil, isTiered && log != nil || image.tier != nil {
            tier = ReplicaTier(log, deletedBefore: recordedStart)
        }
        guard let tier else { return }
        tier.pointer = image.tier
        tier.confirmedEnd = min(tier.confirmedEnd, image.tier?.endOffset ?? .zero)
        tier.copying.follow(image.tier, in: image.leaderEpoch)
        if isOnline, let start = image.tier?.startOffset, let log = self.log,
            start > log.startOffset
        {
            do throws(LogError) {
                try log.raiseStart(to: min(start, log.endOffset))
            } catch {
                note(error)
            }
        }
        durableStart = min(durableStart, startOffset)
    }

    /// The end of the object store, if a new leader lacks records before it (TI4).
    ///
    /// They were committed, so the leader begins behind them.
    var missedTierEnd: Offset? {
        guard isOnline, let pointer = tier?.pointer, let log,
            log.endOffset < pointer.endOffset || isRecovering && !log.agrees(with: pointer)
        else { return nil }
        return pointer.endOffset
    }

    /// Whether the log cannot tell where an epoch ends, because its last records are only in the object store.
    ///
    /// A follower whose last record has that epoch may have other records than the object store before the start of
    /// this log, so no truncation helps it.
    func endsInTier(_ epoch: LeaderEpoch) -> Bool {
        guard let pointer = tier?.pointer, let log, startOffset < log.startOffset else {
            return false
        }
        return epoch < pointer.lastEpoch && epoch < log.epochs.entries.first?.epoch ?? leaderEpoch
    }

    /// Up to where retention may delete segments: what the object store does not have stays here.
    var deletableEnd: Offset {
        guard let tier, configuration.copiesToTier else { return highWatermark }
        guard let pointer = tier.pointer, log?.agrees(with: pointer) == true else { return .zero }
        return min(highWatermark, pointer.endOffset, tier.confirmedEnd)
    }

    /// The segments on the disk before it have records that the object store has compacted away.
    var replacedEnd: Offset {
        configuration.copiesToTier ? tier?.pointer?.cleanedTo ?? .zero : .zero
    }

    /// From here on consumers read the log.
    ///
    /// They get no copy of what the object store has compacted: the tombstone for a value there may be gone.
    var startOfOwnRecords: Offset? { log.map { max($0.startOffset, replacedEnd) } }

    fileprivate mutating func takeTierStep(at now: Instant) -> Replica.TierStep? {
        guard isOnline, let tier, let tiered = tier.log, let log else { return nil }
        if let proposal = tier.copying.takeOverdue(at: now) { return .ask(proposal) }
        let unconfirmed = tier.pointer.flatMap {
            $0.endOffset > tier.confirmedEnd && tier.nextConfirmation ?? now <= now ? $0 : nil
        }
        let isOff = !configuration.remoteStorageEnable && configuration.remoteLogDeleteOnDisable
        // That needs no object store, so it does not wait after a failure there.
        let givesUp = isOff && isLeading && tier.pointer != nil
        guard isLeading || unconfirmed != nil, tier.copying.begin(at: now, rests: !givesUp) else {
            return nil
        }
        if givesUp { return .ask(tier.propose(nil, in: leaderEpoch, at: now)) }
        if let unconfirmed {
            return .confirm(tiered, unconfirmed, from: max(tier.confirmedEnd, log.startOffset))
        }
        let round = TierRound(
            tiered, view: log.view(), epochs: log.epochs, pointer: tier.pointer,
            stableOffset: lastStableOffset, startOffset: startOffset, configuration: configuration,
            compacted: tier.copying.takeCompacted(at: now))
        return .round(round, leaderEpoch)
    }
}
