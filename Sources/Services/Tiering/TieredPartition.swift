import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import Scheduling
import Syscalls

/// The steps of one replica in the object store: which one is due, and what its end changes.
///
/// Each decision is made under the replica's lock, so that it fits the replica's role, log and pointer. A replica that
/// is not tiered has no steps.
struct TieredPartition: Sendable {
    let replica: Replica

    /// A step that is due in the object store.
    enum Step: Sendable {
        case round(TierRound, LeaderEpoch)
        /// The controller is to be asked for a new pointer.
        case ask(TierCopying.Proposal)
        /// The store is to show the segments from this offset on, which this process has not uploaded.
        case confirm(TieredLog, TierPointer, from: Offset)
    }

    /// The store is asked again for a lost segment after this time.
    private static let confirmationMs: Int64 = 60_000

    init(_ replica: Replica) { self.replica = replica }

    /// Gives the replica its log in the object store, unless it has it.
    func attach(_ log: TieredLog) {
        replica.attachTier { (StoredLog(log), Work(log)) }
    }

    @discardableResult
    private func withWork<Result: Sendable>(
        _ body: @Sendable (Work, inout TierView) -> Result?
    ) -> Result? {
        replica.withTier(body)
    }

    /// How much of a partition is in the object store, and how much is due there.
    struct Sizes: Sendable {
        let storedBytes: Int64
        /// The size of the closed segments that are not there yet.
        let lagBytes: Int64
    }

    /// Nil unless the partition is tiered and this broker leads it.
    var sizes: Sizes? {
        withWork { _, view in
            guard view.isLeading, view.configuration.remoteStorageEnable || view.pointer != nil,
                let log = view.log
            else { return nil }
            return Sizes(
                storedBytes: view.pointer?.byteCount ?? 0,
                lagBytes: log.closedByteCount(after: view.pointer?.endOffset ?? .zero))
        }
    }

    // MARK: Rounds

    /// Begins what is due.
    func takeStep(at now: Instant, trustedTime: Timestamp) -> Step? {
        let found = withWork { work, view in (work.takeStep(&view, at: now), work.lastRound) }
        guard let (step, last) = found else { return nil }
        guard case .round(let round, _)? = step else { return step }
        guard round.isDue(now: trustedTime, after: last?.isSettled == true ? last?.basis : nil)
        else {
            withWork { work, _ in work.copying.end() }
            return nil
        }
        let basis = round.basis
        withWork { work, _ in work.lastRound = (basis, false) }
        return step
    }

    /// Does the step ``Step/confirm(_:_:from:)``; the caller may wait for the object store.
    func confirm(
        _ pointer: TierPointer, from start: Offset, in log: TieredLog, at now: Instant,
        backoff: Backoff
    ) throws(ObjectStoreError) {
        var end = start
        let result = Result { () throws(ObjectStoreError) in try log.confirm(pointer, from: &end) }
        withWork { [end] work, view -> Void in
            let reached = min(end, pointer.endOffset, view.pointer?.endOffset ?? .zero)
            // Without the manifest nothing is confirmed, also if the log begins behind it.
            if end > start || (try? result.get()) != nil { view.confirmedEnd = reached }
            guard case .success = result else {
                return work.copying.fail(at: now, backoff: backoff)
            }
            work.nextConfirmation =
                end < pointer.endOffset ? now.advanced(byMilliseconds: Self.confirmationMs) : nil
            work.copying.end()
        }
        try result.get()
    }

    /// Whether the controller has not decided about a pointer yet.
    var awaitsPointer: Bool { withWork { work, _ in work.copying.isProposing } ?? false }

    /// Ends a round.
    ///
    /// - Returns: what the controller is to be asked for.
    func end(
        _ result: Result<TierPointer?, TierFailure>, in epoch: LeaderEpoch, at now: Instant,
        backoff: Backoff
    ) -> TierCopying.Proposal? {
        withWork { work, view in
            guard view.isLeading, view.leaderEpoch == epoch, work.copying.isInTime(at: now) else {
                work.copying.end()
                return nil
            }
            switch result {
            case .success(nil):
                work.lastRound?.isSettled = true
                work.copying.end()
            case .success(let pointer?):
                work.uploads.noteResult(pointer, after: view.pointer)
                return work.propose(pointer, &view, at: now)
            case .failure(let failure):
                if case .log(.corruptBatch(let offset)) = failure {
                    view.unreadable = view.unreadable ?? .corruptBatch(at: offset)
                }
                work.copying.fail(at: now, backoff: backoff)
            }
            return nil
        }
    }

    /// Closes the segment with the last copies of a rescaling's child, so that they are uploaded without delay.
    func closeCopies(in image: MetadataImage, now: Timestamp) {
        let index: Int32 = replica.partition.partition.rawValue
        guard let topic = image.topics[replica.topicID],
            topic.awaitsUpload(of: index), compacts
        else { return }
        replica.closeCopies(before: topic.copiedEnd(of: index), now: now)
    }

    // MARK: Compaction

    /// Whether this broker is to compact the partition in the object store.
    var compacts: Bool { withWork { _, view in view.compacts } ?? false }

    /// The next compaction, if the object store has new records, or may have moved keys.
    ///
    /// A parent loses those only when the tier has its children's copies, or a restore would find them nowhere.
    func compaction(at instant: Instant, now: Timestamp, in image: MetadataImage) -> TierCompaction?
    {
        let index: Int32 = replica.partition.partition.rawValue
        return withWork { work, view in
            let children: [Int32] =
                view.configuration.definition.state.scaling?.children(of: index) ?? []
            let sweeps: Bool = !children.isEmpty
            if view.configuration.removalOfMovedKeys(in: index, now: now) != nil,
                children.contains(where: {
                    image.topics[replica.topicID]?.awaitsUpload(of: $0) != false
                })
            {
                return nil
            }
            guard view.compacts, let pointer = view.pointer,
                sweeps || pointer.cleanedTo < pointer.endOffset,
                work.copying.mayCompact(at: instant), view.log?.agrees(with: pointer) == true
            else { return nil }
            if let next = work.nextCompaction, now < next.time, next.pointer == pointer,
                next.configuration == view.configuration, next.sweeps == sweeps
            {
                return nil
            }
            return TierCompaction(
                work.log, pointer: pointer, configuration: view.configuration, now: now,
                keepingFrom: min(view.heldStart, view.heldTombstones),
                partition: index, sweeps: sweeps
            ) { withWork { _, view in view.pointer?.startOffset } ?? .zero }
        }
    }

    /// Notes that a compaction is not due, so that nobody reads the manifest again to find that out.
    func putOff(_ compaction: TierCompaction, until time: Timestamp) {
        withWork { work, _ in
            work.nextCompaction = (
                time, compaction.pointer, compaction.configuration, compaction.sweeps
            )
        }
    }

    /// Keeps compacted segments for the next round, which puts them into the manifest.
    func offer(_ part: CompactedPart, begunAt: Instant) {
        withWork { work, _ in work.copying.offer(part, begunAt: begunAt) }
    }

    func failCompaction(begunAt: Instant, at now: Instant) {
        withWork { work, _ in work.copying.failCompaction(begunAt: begunAt, at: now) }
    }
}

/// What is under way for a replica; the replica keeps it, and its lock guards it.
private final class Work: TierObserver {
    let log: TieredLog
    var copying = TierCopying()
    var uploads: OwnUploads = OwnUploads()
    /// The segment behind the confirmed ones was lost; the store is asked again at this time.
    var nextConfirmation: Instant?
    /// What the last round began with, and whether it found nothing to do.
    var lastRound: (basis: TierRound.Basis, isSettled: Bool)?
    /// No compaction is due before this time, while pointer and settings stay.
    var nextCompaction:
        (time: Timestamp, pointer: TierPointer, configuration: TopicConfiguration, sweeps: Bool)?

    init(_ log: TieredLog) { self.log = log }

    func follow(_ pointer: TierPointer?, in epoch: LeaderEpoch) {
        copying.follow(pointer, in: epoch)
    }

    func takeStep(_ view: inout TierView, at now: Instant) -> TieredPartition.Step? {
        guard view.isOnline, let local = view.log else { return nil }
        if let proposal = copying.takeOverdue(at: now) { return .ask(proposal) }
        let configuration = view.configuration
        // Deleting its records is how a partition gives up a lost manifest.
        if let end = view.pointer?.endOffset, view.startOffset >= end { view.confirmedEnd = end }
        let unconfirmed = view.pointer.flatMap {
            $0.endOffset > view.confirmedEnd && nextConfirmation ?? now <= now ? $0 : nil
        }
        let isOff = !configuration.remoteStorageEnable && configuration.remoteLogDeleteOnDisable
        // That needs no object store, so it does not wait after a failure there.
        let givesUp = isOff && view.isLeading && view.pointer != nil
        guard view.isLeading || unconfirmed != nil, copying.begin(at: now, backsOff: !givesUp)
        else {
            return nil
        }
        if givesUp { return .ask(propose(nil, &view, at: now)) }
        if let unconfirmed {
            return .confirm(log, unconfirmed, from: max(view.confirmedEnd, local.startOffset))
        }
        let round = TierRound(
            log, view: local.view(), epochs: local.epochs, pointer: view.pointer,
            stableOffset: view.copyLimit, startOffset: view.startOffset,
            configuration: configuration, compacted: copying.takeCompacted(at: now),
            keepingFrom: view.heldStart, isForeign: uploads.isForeign(view.pointer, to: local.purge)
        )
        uploads.noteRound(from: round.leavesOwnCopies ? local.purge : nil)
        return .round(round, view.leaderEpoch)
    }

    /// Notes a pointer that the controller is to take; nil if nothing is to be left.
    func propose(
        _ pointer: TierPointer?, _ view: inout TierView, at now: Instant
    ) -> TierCopying.Proposal {
        let proposal = TierCopying.Proposal(
            pointer: pointer, previous: view.pointer, leaderEpoch: view.leaderEpoch, askedAt: now)
        copying.propose(proposal)
        // The round has checked its own uploads.
        let end = pointer?.endOffset ?? .zero
        view.confirmedEnd =
            view.confirmedEnd < view.pointer?.endOffset ?? .zero ? min(view.confirmedEnd, end) : end
        return proposal
    }
}

extension TopicImage {
    /// Whether a child of a rescaling has copies that the object store lacks.
    fileprivate func awaitsUpload(of child: Int32) -> Bool {
        !isDiskless && anyPartition(child)?.tier?.endOffset ?? .zero < copiedEnd(of: child)
    }
}

extension TierView {
    fileprivate var compacts: Bool {
        isOnline && isLeading && configuration.copiesToTier
            && configuration.isCompacted
    }
}
