package import Configuration
package import KafkaProtocol
import ObjectStorage
package import Syscalls

/// What the leader of a partition does in the object store at a time: it uploads closed segments, puts compacted ones
/// in their places, and leaves out of the manifest what has expired.
///
/// A round changes and deletes no object that is valid, so it can end anywhere. Its result is valid once the metadata
/// log has the new pointer.
package struct TierRound: Sendable {
    private let log: TieredLog
    private let view: LogView
    /// The leader epochs of the log.
    private let epochs: EpochHistory
    private let pointer: TierPointer?
    private let stableOffset: Offset
    private let startOffset: Offset
    private let configuration: TopicConfiguration
    private let compacted: CompactedPart?

    /// After so many bytes a round ends, so that the metadata log has the pointer to them.
    private static let mostBytes = 256 << 20

    /// Begins with what the metadata log and the partition say now.
    ///
    /// All records before `stableOffset` are committed, and no transaction there is undecided. The partition begins at
    /// `startOffset`.
    package init(
        _ log: TieredLog, view: LogView, epochs: EpochHistory, pointer: TierPointer?,
        stableOffset: Offset, startOffset: Offset, configuration: TopicConfiguration,
        compacted: CompactedPart? = nil
    ) {
        self.log = log
        self.view = view
        self.epochs = epochs
        self.pointer = pointer
        self.stableOffset = stableOffset
        self.startOffset = startOffset
        self.configuration = configuration
        self.compacted = compacted
    }

    /// Whether the object store has nothing of the partition yet.
    package var isFirst: Bool { pointer == nil }

    /// Whether ``run(now:producerExpirationMs:pace:)`` may have something to do.
    ///
    /// Nobody is asked for it.
    package func isDue(now: Timestamp) -> Bool {
        if hasUpload(after: pointer?.endOffset) { return true }
        guard let pointer else { return false }
        let age = now.rawValue &- pointer.oldestTime.rawValue
        let (milliseconds, bytes) = configuration.retention
        return compacted != nil || min(startOffset, pointer.endOffset) > pointer.startOffset
            || pointer.byteCount > 0
                && (milliseconds >= 0 && age > milliseconds
                    || bytes >= 0 && pointer.byteCount + localByteCount(pointer.endOffset) > bytes)
            || !epochs.agree(
                with: pointer.lastEpoch, upTo: pointer.endOffset, logEnd: view.endOffset)
    }

    /// Does the work.
    ///
    /// The caller may wait for the disk and the object store.
    ///
    /// `pace` is called before bytes are uploaded. It may wait, and returns false to end the round.
    ///
    /// - Returns: what the object store holds now; nil if nothing has changed.
    package func run(
        now: Timestamp, producerExpirationMs: Int64 = .max,
        pace: @escaping @Sendable (Int) -> Bool = { _ in true }
    ) throws(TierFailure) -> TierPointer? {
        let before = try pointer.map { pointer throws(TierFailure) in
            try TierFailure.ofStore { () throws(ObjectStoreError) in try log.manifest(pointer) }
        }
        var manifest = before ?? TierManifest()
        try leaveOutDiverged(of: &manifest, now: now, pace)
        if let compacted, configuration.cleanupPolicy.contains(.compact) {
            manifest.replace(with: compacted)
        }
        let count = manifest.countExpired(
            before: startOffset, bytes: configuration.retention.bytes,
            milliseconds: configuration.retention.milliseconds,
            localByteCount: localByteCount(manifest.endOffset ?? .zero), now: now)
        manifest.removeFirst(count)
        if let pointer, manifest != before || hasUpload(after: manifest.endOffset) {
            try checkStore(has: pointer, orElse: before?.segments.last)
        }
        do throws(TierFailure) {
            try upload(to: &manifest, now: now, producerExpirationMs, pace)
        } catch {
            // What was done before counts; the next round meets the failure again.
            guard manifest != before ?? TierManifest() else { throw error }
        }
        guard manifest != before else {
            return pointer.flatMap { pointer in
                min(startOffset, pointer.endOffset) > pointer.startOffset
                    ? pointer.moved(to: startOffset) : nil
            }
        }
        return try TierFailure.ofStore { () throws(ObjectStoreError) in
            try log.store(manifest, from: startOffset)
        }
    }

    /// Throws if the store lacks the partition's objects, as a file system that is not mounted does.
    ///
    /// The manifest in memory does not show that, and a new one there would be gone when the right store returns.
    private func checkStore(has pointer: TierPointer, orElse segment: TieredSegment?)
        throws(TierFailure)
    {
        try TierFailure.ofStore { () throws(ObjectStoreError) in
            do throws(ObjectStoreError) {
                _ = try log.objects.manifest(pointer)
            } catch {
                guard error.isLoss, let segment else { throw error }
                _ = try log.objects.details(of: segment)
            }
        }
    }

    /// Leaves out segments whose epochs differ from those of the leader's log, so that they are uploaded again, and all
    /// if a gap is behind them.
    private func leaveOutDiverged(
        of manifest: inout TierManifest, now: Timestamp, _ pace: @escaping @Sendable (Int) -> Bool
    ) throws(TierFailure) {
        while let epoch = manifest.epochs.latest?.epoch, let last = manifest.segments.last,
            !epochs.agree(with: epoch, upTo: last.endOffset, logEnd: view.endOffset)
        {
            // The log does not have the records before its start, so it cannot upload them again.
            guard last.baseOffset < view.startOffset, startOffset < view.startOffset else {
                manifest.removeLast()
                continue
            }
            guard view.startOffset < last.endOffset else { break }
            manifest.shortenLast(
                to: try log.storePart(of: last, before: view.startOffset, now: now, pace))
        }
        if configuration.copiesToTier, manifest.endOffset ?? view.startOffset < view.startOffset {
            manifest.removeFirst(manifest.segments.count)
        }
    }

    /// The end of the object store's part, unless the log begins behind it: then uploads begin anew.
    private func continued(_ end: Offset?) -> Offset? {
        end.flatMap { $0 < view.startOffset ? nil : $0 }
    }

    /// The size of the local segments that the object store does not have.
    private func localByteCount(_ end: Offset) -> Int64 {
        view.segments(after: end).reduce(0) { $0 + Int64($1.size) }
    }

    private func hasUpload(after end: Offset?) -> Bool {
        configuration.copiesToTier && view.hasCopy(after: continued(end), before: stableOffset)
    }

    private func upload(
        to manifest: inout TierManifest, now: Timestamp, _ producerExpirationMs: Int64,
        _ pace: @escaping @Sendable (Int) -> Bool
    ) throws(TierFailure) {
        guard hasUpload(after: manifest.endOffset) else { return }
        var producers: ProducerStates?
        if let last = manifest.segments.last {
            producers = try TierFailure.ofStore { () throws(ObjectStoreError) in
                try log.producers(atEndOf: last)
            }
        }
        producers?.expire(after: producerExpirationMs, now: now)
        var byteCount = 0
        while byteCount < Self.mostBytes,
            let copy = try nextCopy(after: continued(manifest.endOffset), producers, now: now)
        {
            try TierFailure.ofStore { () throws(ObjectStoreError) in try log.store(copy, pace) }
            manifest.append(copy)
            producers = copy.producers
            byteCount += copy.count
        }
    }

    private func nextCopy(
        after end: Offset?, _ producers: ProducerStates?, now: Timestamp
    ) throws(TierFailure) -> SegmentCopy? {
        try TierFailure.ofLog { () throws(LogError) in
            try view.copy(
                after: end, before: stableOffset, as: log.tier.newID(), producers: producers,
                now: now)
        }
    }
}
