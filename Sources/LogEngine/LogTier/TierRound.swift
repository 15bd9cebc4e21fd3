package import Configuration
package import KafkaProtocol
package import LogEngine
import ObjectStorage
package import Syscalls

/// One round of a leader's work in the object store.
///
/// It uploads closed segments, replaces segments by their compacted forms, and drops expired ones from the manifest. A
/// round only adds objects, so it can be interrupted anywhere. Its result takes effect when the metadata log has the
/// new pointer.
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
    private let kept: Offset
    private let isForeign: Bool

    /// After so many bytes a round ends, so that the metadata log has the pointer to them.
    private static let maxBytes = 256 << 20

    /// Begins with what the metadata log and the partition say now.
    ///
    /// All records before `stableOffset` are committed, and no transaction there is undecided. The partition begins at
    /// `startOffset`. Segments with records from `kept` on do not expire. `isForeign` says that the object store may have values
    /// from another replica whose tombstones this log has purged.
    package init(
        _ log: TieredLog, view: LogView, epochs: EpochHistory, pointer: TierPointer?,
        stableOffset: Offset, startOffset: Offset, configuration: TopicConfiguration,
        compacted: CompactedPart? = nil, keepingFrom kept: Offset = Offset(rawValue: .max),
        isForeign: Bool = false
    ) {
        self.log = log
        self.view = view
        self.epochs = epochs
        self.pointer = pointer
        self.stableOffset = stableOffset
        self.startOffset = startOffset
        self.configuration = configuration
        self.compacted = compacted
        self.kept = kept
        self.isForeign = isForeign
    }

    /// Whether the object store has nothing of the partition yet.
    package var isFirst: Bool { pointer == nil }

    /// Whether this log can continue the result.
    package var leavesOwnCopies: Bool { !isForeign || replacesCopies }

    /// Whether the round uploads anew what another replica has: continuing that would bring deleted keys back (TI9).
    private var replacesCopies: Bool { isForeign && hasUpload(after: pointer?.endOffset) }

    /// The result must reach this offset: other replicas may have deleted their copies of what is replaced.
    private var minEnd: Offset { replacesCopies ? pointer?.endOffset ?? .zero : .zero }

    /// All that decides what a round does, except the time.
    package struct Basis: Equatable, Sendable {
        fileprivate let pointer: TierPointer?
        fileprivate let numbers: [Int64]
    }

    package var basis: Basis {
        let offsets = [
            startOffset, stableOffset, view.startOffset, view.closed.last?.endOffset ?? .none,
            view.endOffset, kept,
        ]
        return Basis(
            pointer: pointer,
            numbers: offsets.map(\.rawValue) + [
                Int64(epochs.latest?.epoch.rawValue ?? -1), configuration.retention.bytes,
                configuration.copiesToTier ? 1 : 0,
            ])
    }

    /// Whether ``run(now:producerExpirationMs:throttle:)`` may have something to do.
    ///
    /// Nobody is asked for it. `settled` is the basis of the last round that found nothing to do.
    package func isDue(now: Timestamp, after settled: Basis? = nil) -> Bool {
        guard let pointer else { return hasUpload(after: nil) && basis != settled }
        let age = now.rawValue &- pointer.oldestTime.rawValue
        let (milliseconds, bytes) = configuration.retention
        let hasExpired = pointer.byteCount > 0 && milliseconds >= 0 && age > milliseconds
        // What is kept may be all that has expired; then the next round waits for another basis.
        if compacted != nil || hasExpired && kept >= pointer.endOffset { return true }
        let mayChange =
            hasExpired || hasUpload(after: pointer.endOffset)
            || min(startOffset, pointer.endOffset) > pointer.startOffset
            || pointer.byteCount > 0 && bytes >= 0
                && pointer.byteCount + localByteCount(pointer.endOffset) > bytes
            || !epochs.agree(
                with: pointer.lastEpoch, upTo: pointer.endOffset, logEnd: view.endOffset)
        return mayChange && basis != settled
    }

    /// Does the work.
    ///
    /// The caller may wait for the disk and the object store.
    ///
    /// `throttle` is called before bytes are uploaded. It may wait, and returns false to end the round.
    ///
    /// - Returns: what the object store holds now; nil if nothing has changed.
    package func run(
        now: Timestamp, producerExpirationMs: Int64 = .max,
        throttle: @escaping @Sendable (Int) -> Bool = { _ in true }
    ) throws(TierFailure) -> TierPointer? {
        let before: TierManifest? = try pointer.flatMap { pointer throws(TierFailure) in
            try self.manifest(of: pointer)
        }
        if let pointer, before == nil {
            guard pointer.startOffset == pointer.endOffset else {
                return pointer.moved(to: startOffset)
            }
            guard hasUpload(after: pointer.endOffset) else { return nil }
        }
        var manifest = before ?? TierManifest()
        try leaveOutDiverged(of: &manifest, now: now, throttle)
        try TierFailure.ofStore { () throws(ObjectStoreError) in
            if let compacted, configuration.isCompacted {
                try manifest.replace(with: compacted, log.contents(of:))
            }
            let byteCount = manifest.byteCount + localByteCount(manifest.endOffset ?? .zero)
            let retention = TierRetention(
                configuration, byteCount: byteCount, startOffset: startOffset, keepingFrom: kept,
                now: now)
            try manifest.expire(by: retention, log.contents(of:))
            // No disk remembers the producers of a diskless partition, and they may repeat an expired batch.
            if configuration.definition.isDiskless, manifest.segments.isEmpty,
                let last = before?.segments.last
            {
                do throws(ObjectStoreError) {
                    manifest.producers = try log.objects.details(of: last).producers
                } catch {
                    guard error.isLoss else { throw error }
                }
            }
        }
        if let pointer, let before, manifest != before || hasUpload(after: manifest.endOffset) {
            try checkStore(has: pointer, orElse: before.segments.last)
        }
        do throws(TierFailure) {
            try upload(to: &manifest, now: now, producerExpirationMs, throttle)
        } catch {
            // What was done before counts; the next round meets the failure again.
            guard manifest != before ?? TierManifest(), manifest.endOffset ?? .zero >= minEnd
            else { throw error }
        }
        guard manifest.endOffset ?? .zero >= minEnd else { return nil }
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

    /// Reads a manifest; nil if it is lost, and the partition has deleted its records.
    private func manifest(of pointer: TierPointer) throws(TierFailure) -> TierManifest? {
        try TierFailure.ofStore { () throws(ObjectStoreError) in
            do throws(ObjectStoreError) {
                return try log.manifest(pointer)
            } catch {
                guard error.isLoss, try log.objects.isSpent(pointer.moved(to: startOffset)) else {
                    throw error
                }
                return nil
            }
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
                try log.objects.checkSize(
                    of: log.folder.key(ofManifest: pointer.manifest), is: pointer.manifestByteCount)
            } catch {
                guard error.isLoss, let segment else { throw error }
                try log.objects.checkSize(of: segment)
            }
        }
    }

    /// Leaves out segments that are foreign or whose epochs differ from those of the leader's log, so that they are uploaded
    /// again, and all if a gap is behind them.
    private func leaveOutDiverged(
        of manifest: inout TierManifest, now: Timestamp,
        _ throttle: @escaping @Sendable (Int) -> Bool
    ) throws(TierFailure) {
        while let epoch = manifest.epochs.latest?.epoch, let last = manifest.segments.last,
            replacesCopies
                || !epochs.agree(with: epoch, upTo: last.endOffset, logEnd: view.endOffset)
        {
            // The log does not have the records before its start, so it cannot upload them again.
            guard last.baseOffset < view.startOffset, startOffset < view.startOffset else {
                try TierFailure.ofStore { () throws(ObjectStoreError) in
                    try manifest.removeLast(log.contents(of:))
                }
                continue
            }
            guard view.startOffset < last.endOffset else { break }
            manifest.shortenLast(
                to: try log.storePart(of: last, before: view.startOffset, now: now, throttle))
        }
        if configuration.copiesToTier, manifest.endOffset ?? view.startOffset < view.startOffset {
            manifest.removeAll()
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
        _ throttle: @escaping @Sendable (Int) -> Bool
    ) throws(TierFailure) {
        guard hasUpload(after: manifest.endOffset) else { return }
        var producers = try TierFailure.ofStore { [manifest] () throws(ObjectStoreError) in
            try log.objects.producers(atEndOf: manifest)
        }
        producers?.expire(after: producerExpirationMs, now: now)
        var byteCount = 0
        while byteCount < Self.maxBytes || manifest.endOffset ?? .zero < minEnd,
            let copy = try nextCopy(after: continued(manifest.endOffset), producers, now: now)
        {
            try TierFailure.ofStore { () throws(ObjectStoreError) in try log.store(copy, throttle) }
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
