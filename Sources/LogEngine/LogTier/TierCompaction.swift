import Bytes
package import Configuration
package import KafkaProtocol
package import LogEngine
import ObjectStorage
package import Syscalls

/// Compacted segments that are in the object store, and in no manifest yet.
package struct CompactedPart: Sendable {
    /// The first segments of the manifest, for which they stand.
    let sources: [TieredSegment]
    let segments: [TieredSegment]
    let cleanedTo: Offset
    /// See ``TierManifest/sweptCount``.
    let sweptCount: Int32
}

/// Compacts the segments of a partition that are in the object store (TI9).
///
/// The store holds the beginning of the log, so the rules of a local ``Compaction`` apply. The local copies are never
/// compacted: a tombstone could be removed locally while the store still has the deleted value. Compaction runs
/// concurrently with uploads, and a ``TierRound`` puts its result into the manifest.
package struct TierCompaction: Sendable {
    private let log: TieredLog
    package let pointer: TierPointer
    package let configuration: TopicConfiguration
    private let now: Timestamp
    private let kept: Offset
    private let partition: Int32
    package let sweeps: Bool
    private let startOffset: @Sendable () -> Offset

    /// `startOffset` tells where the object store's part begins by now: objects before it may be gone.
    ///
    /// Segments with records from `kept` on are left alone. With `sweeps`, the moved keys of a rescaling make a compaction
    /// due, which needs cluster version 4.
    package init(
        _ log: TieredLog, pointer: TierPointer, configuration: TopicConfiguration, now: Timestamp,
        keepingFrom kept: Offset = Offset(rawValue: .max), partition: Int32 = 0,
        sweeps: Bool = false,
        startOffset: @escaping @Sendable () -> Offset
    ) {
        self.log = log
        self.pointer = pointer
        self.configuration = configuration
        self.now = now
        self.kept = kept
        self.partition = partition
        self.sweeps = sweeps
        self.startOffset = startOffset
    }

    /// Does the work; it needs room for one segment on the disk, and waits for the object store.
    ///
    /// `throttle` is told of bytes that are read or uploaded. It may wait, and returns false to end the work.
    ///
    /// - Returns: nil if the partition need not be compacted yet.
    package func run(
        within limits: CompactionLimits = CompactionLimits(),
        throttle: @escaping @Sendable (Int) -> Bool = { _ in true }
    ) throws(TierFailure) -> CompactedPart? {
        guard try dueTime() <= now else { return nil }
        let manifest = try TierFailure.ofStore { () throws(ObjectStoreError) in
            var manifest = try log.manifest(pointer)
            try manifest.dissolvePages(from: 0, log.contents(of:))
            return manifest
        }
        let old = Array(manifest.segments.prefix { mayCompact($0.span) })
        let filter = try makeFilter(for: old.filter { isDirty($0.span) }, within: limits, throttle)
        let sources = old.filter { $0.baseOffset < filter.end }
        let groups = SegmentGroups.groups(
            of: sources, bytes: min(configuration.segmentBytes, log.tier.cache.maxFileBytes)
        ) { ($0.baseOffset..<$0.endOffset, $0.byteCount) }
        // Old values stay readable until the result is published, which may take hours. So a tombstone's retention
        // starts only with the compaction after the one that removes those values.
        var fate = BatchRetention(
            configuration, now: now, mappedEnd: pointer.cleanedTo, partition: partition)
        var segments: [TieredSegment] = []
        for group in groups {
            let left = Array(group.drop(while: hasExpired))
            if !left.isEmpty {
                segments.append(try rewrite(left, through: filter, &fate, throttle))
            }
        }
        let count: Int? = configuration.removalOfMovedKeys(in: partition, now: now)?.partitionCount
        return CompactedPart(
            sources: sources, segments: segments, cleanedTo: filter.end,
            sweptCount: sweeps ? Int32(count ?? 0) : 0)
    }

    // MARK: What is due

    private func isDirty(_ span: SegmentSpan) -> Bool { span.endOffset > pointer.cleanedTo }

    private func hasExpired(_ segment: TieredSegment) -> Bool { segment.endOffset <= startOffset() }

    private func mayCompact(_ span: SegmentSpan) -> Bool {
        guard span.endOffset <= kept else { return false }
        let lag = configuration.minCompactionLagMs
        return !isDirty(span) || lag <= 0
            || span.latestTime <= now.earlier(byMilliseconds: lag)
    }

    /// No compaction is due before this time, as long as pointer and settings stay; it waits for the object store.
    package func dueTime() throws(TierFailure) -> Timestamp {
        let spans = try TierFailure.ofStore { () throws(ObjectStoreError) in try self.spans() }
        let old = spans.prefix(while: mayCompact)
        let dirty = old.filter(isDirty)
        let first: Timestamp = dirty.map(\.firstTimestamp).min() ?? .distantFuture
        let overdue: Timestamp = first.advanced(byMilliseconds: configuration.maxCompactionLagMs)
        let dirtiness = Dirtiness(
            dirtyBytes: dirty.reduce(0) { $0 + Int($1.byteCount) },
            totalBytes: old.reduce(0) { $0 + Int($1.byteCount) },
            isOverdue: overdue < now, threshold: configuration.minCleanableDirtyRatio)
        guard !dirtiness.isDue else { return now }
        let next: Timestamp = spans.dropFirst(old.count).first?.latestTime ?? .distantFuture
        let unswept: Timestamp = try unsweptSince() ?? .distantFuture
        let sweep: Timestamp = unswept.advanced(byMilliseconds: configuration.movedKeysRetentionMs)
        // A compaction must go through all that was compacted before.
        if sweep <= now, let last = old.last, last.endOffset >= pointer.cleanedTo {
            return now
        }
        let oldEnough: Timestamp = next.advanced(byMilliseconds: configuration.minCompactionLagMs)
        return max(min(overdue, oldEnough, sweep), now.advanced(byMilliseconds: 1))
    }

    /// The time of the first switch whose moved keys no compaction has removed from this parent.
    private func unsweptSince() throws(TierFailure) -> Timestamp? {
        guard sweeps, pointer.startOffset < pointer.endOffset,
            let steps = configuration.definition.state.scaling?.steps
        else { return nil }
        let count: Int32 = try TierFailure.ofStore { () throws(ObjectStoreError) in
            try log.manifest(pointer).sweptCount
        }
        return steps.first { partition < $0.children.lowerBound && count < $0.children.upperBound }
            .map { Timestamp(rawValue: $0.timeMs) }
    }

    /// The spans of the compactable segments and at least the next one.
    ///
    /// A manifest page that is all clean, or all dirty and compactable, yields one span and need not be downloaded.
    private func spans() throws(ObjectStoreError) -> [SegmentSpan] {
        let manifest = try log.manifest(pointer)
        var spans: [SegmentSpan] = []
        for page in manifest.pages {
            let span = page.span
            if !isDirty(span) || span.baseOffset >= pointer.cleanedTo && mayCompact(span) {
                spans.append(span)
                continue
            }
            let parts = page.segments(in: try log.contents(of: page)).map(\.span)
            spans += parts
            guard parts.allSatisfy(mayCompact) else { return spans }
        }
        return spans + manifest.segments.map(\.span)
    }

    // MARK: The work

    private func makeFilter(
        for dirty: [TieredSegment], within limits: CompactionLimits, _ throttle: (Int) -> Bool
    ) throws(TierFailure) -> CompactionFilter {
        var random = SystemRandomNumberGenerator()
        var filter = CompactionFilter(
            from: max(pointer.cleanedTo, dirty.first?.baseOffset ?? .zero),
            to: dirty.last?.endOffset ?? pointer.cleanedTo,
            within: limits, random: &random)
        for segment in dirty where !filter.isFull && !hasExpired(segment) {
            try read(segment, throttle) { batch, isAborted, _ throws(LogError) in
                if !isAborted { try filter.note(batch) }
                return !filter.isFull
            }
        }
        return filter
    }

    /// Stores what is left of some segments as one; a single segment that loses nothing stays.
    ///
    /// No aborted record is left, and the details tell of the producers, so no batch stays for their sake.
    private func rewrite(
        _ group: [TieredSegment], through filter: CompactionFilter, _ fate: inout BatchRetention,
        _ throttle: @escaping @Sendable (Int) -> Bool
    ) throws(TierFailure) -> TieredSegment {
        let last = group[group.count - 1]
        var output = try SegmentRewrite(in: log, from: group[0].baseOffset, now: now)
        var rewritten = ByteBuffer()
        var hasChanged = group.count > 1
        var details = SegmentDetails()
        for segment in group {
            details = try read(segment, throttle) { batch, isAborted, isLast throws(LogError) in
                let filtered = try filter.apply(
                    batch, fate.judge(batch.header, isAborted: isAborted),
                    stays: isLast && segment.id == last.id, into: &rewritten)
                switch filtered {
                case .whole: try output.append(batch.bytes, batch.header)
                case .rewritten(let header): try output.append(rewritten.bytes, header)
                case .empty: break
                }
                hasChanged = hasChanged || filtered != .whole
                return true
            }
        }
        _ = fate.takeRows(from: [])
        guard hasChanged || !details.aborted.isEmpty else { return last }
        if let known = ProducerStates(snapshot: details.producers, end: last.endOffset) {
            output.summary.producers = known
        }
        return try output.store(endingAt: last.endOffset, modified: last.latestTime, throttle)
    }

    /// Shows the batches of a segment until `body` returns false.
    @discardableResult
    private func read(
        _ segment: TieredSegment, _ throttle: (Int) -> Bool,
        _ body: (borrowing RecordBatch, _ isAborted: Bool, _ isLast: Bool) throws(LogError) -> Bool
    ) throws(TierFailure) -> SegmentDetails {
        let details = try TierFailure.ofStore { () throws(ObjectStoreError) in
            try log.objects.details(of: segment)
        }
        let aborted = AbortedBatches(details.aborted)
        try log.objects.forEachBatch(of: segment, details) { batch, isLast throws(LogError) in
            guard throttle(batch.header.byteCount) else { throw .outOfService }
            return try body(batch, aborted.contains(batch.header), isLast)
        }
        return details
    }
}
