package import ClusterMetadata
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

/// What the object store holds of the partition.
extension Replica {
    /// Takes over what the metadata log says of the object store, also if this broker has none.
    package func follow(tierOf image: PartitionImage) {
        let hasMoved: Bool = state.withLock { state in
            let start: Offset = state.startOffset
            state.follow(tierOf: image)
            return state.startOffset != start
        }
        if hasMoved { wakeWatchers() }
    }

    /// A reader that wakes all requests that wait here when something was loaded.
    var tierReader: TierReader {
        TierReader(ObjectIdentifier(self)) { [weak self] in self?.wakeWatchers() }
    }

    /// Returns where a follower restarts whose next records are only in the object store; nil if that is not known yet.
    ///
    /// `whenLoaded` is called when a load has ended and the call should be retried.
    func startBehindTier(whenLoaded: @escaping @Sendable () -> Void) -> Divergence? {
        let found = state.withLock { state -> (TieredRange, ObjectIdentifier)? in
            guard let tier = state.tier, let pointer = tier.pointer,
                state.log?.agrees(with: pointer) == false
            else { return nil }
            return (TieredRange(source: tier.log, pointer: pointer), ObjectIdentifier(tier))
        }
        guard let (range, id) = found else { return nil }
        do throws(ReplicaError) {
            return .tiered(
                end: range.pointer.endOffset,
                try range.log.producers(
                    atEndOf: range.pointer, for: TierReader(id, tell: whenLoaded)))
        } catch {
            return nil
        }
    }
}

extension Replica.State {
    /// Whether the object store has records of the partition, or is to get some.
    var isTiered: Bool { configuration.remoteStorageEnable || tier?.pointer != nil }

    /// Whether the object store has records of the partition, and this broker was started without it.
    var lacksStore: Bool { tier?.pointer != nil && tier?.log == nil }

    /// The settings for the log on the disk: segments that are copied stay there for a shorter time.
    var configurationOfLog: TopicConfiguration {
        tier != nil && configuration.copiesToTier ? configuration.ofLocalCopies : configuration
    }

    fileprivate mutating func follow(tierOf image: PartitionImage) {
        if tier == nil, image.tier != nil {
            tier = ReplicaTier(nil, nil, deletedBefore: recordedStart)
        }
        guard let tier else { return }
        tier.pointer = image.tier
        tier.confirmedEnd = min(tier.confirmedEnd, image.tier?.endOffset ?? .zero)
        tier.observer?.follow(image.tier, in: image.leaderEpoch)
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

    /// The jump to the end of the object store that a new leader must make if it lacks records before that end (TI4).
    ///
    /// Those records were committed, so the leader's log restarts after them.
    var missedRecords: Replica.Divergence? {
        guard isOnline, let pointer = tier?.pointer, let log,
            log.endOffset < pointer.endOffset || isRecovering && !log.agrees(with: pointer)
        else { return nil }
        return .tiered(end: pointer.endOffset, nil)
    }

    /// The object store, if only it knows for sure how a transaction at an offset of the log has ended.
    ///
    /// A marker can lie after the store's end, where an unclean election can lose it. The log then has a different
    /// marker for that transaction.
    func tierDeciding(at offset: Offset) -> TieredRange? {
        guard let tier, let pointer = tier.pointer, offset >= pointer.startOffset,
            offset < pointer.endOffset, let source = tier.log, let log,
            let epoch = log.epochs.epoch(at: offset), epoch < uncleanEpoch,
            log.endOffset < pointer.endOffset || log.agrees(with: pointer)
        else { return nil }
        return TieredRange(source: source, pointer: pointer)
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
        guard let tier, configuration.copiesToTier else { return min(highWatermark, heldStart) }
        guard let pointer = tier.pointer, log?.agrees(with: pointer) == true, !hasPurgedBehindTier
        else { return .zero }
        return min(highWatermark, pointer.endOffset, tier.confirmedEnd)
    }

    /// The segments on the disk before it have records that the object store has compacted away.
    var replacedEnd: Offset {
        configuration.copiesToTier && !hasPurgedBehindTier
            ? tier?.pointer?.cleanedTo ?? .zero : .zero
    }

    /// Whether the log has purged tombstones after the end of the object store.
    ///
    /// The store may still have the deleted values, uploaded by another replica. The local log is then kept whole and
    /// serves its readers, so that it can replace those segments if it becomes the leader.
    private var hasPurgedBehindTier: Bool {
        guard let log, let pointer = tier?.pointer else { return false }
        return log.purge.end > pointer.endOffset
    }

    /// The offset from which consumers read the local log instead of the object store.
    ///
    /// Local copies of what the store has compacted are not served, because the tombstone of a value there may be gone.
    var startOfOwnRecords: Offset? {
        log.map { max($0.startOffset, replacedEnd, hiddenEnd) }
    }
}
