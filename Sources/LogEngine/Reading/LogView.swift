import Encoding
package import KafkaProtocol
import Syscalls

/// A snapshot of a log, which can be read without the log's lock.
///
/// A view is cheap to take, and should be released soon: while it lives, a truncation must copy a file instead of
/// cutting it.
package struct LogView: Sendable {
    /// The first offset that can be read.
    package let startOffset: Offset
    /// The offset after the last record.
    package let endOffset: Offset
    package let closed: [ClosedSegment]
    let active: ActiveSegment?
    /// How many segments the log had removed by then.
    let removals: Int
    package let lease: ReaderLease

    package init(
        startOffset: Offset, endOffset: Offset, closed: [ClosedSegment], active: ActiveSegment?,
        removals: Int, lease: ReaderLease
    ) {
        self.startOffset = startOffset
        self.endOffset = endOffset
        self.closed = closed
        self.active = active
        self.removals = removals
        self.lease = lease
    }

    /// The same view without the records before `offset`.
    package func starting(at offset: Offset) -> LogView {
        LogView(
            startOffset: min(max(startOffset, offset), endOffset), endOffset: endOffset,
            closed: closed, active: active, removals: removals, lease: lease)
    }

    /// The segment that holds `offset`, or the first after it.
    private func segment(holding offset: Offset) -> SegmentReader? {
        if let active, offset >= active.baseOffset { return SegmentReader(active) }
        let index = firstClosed(holding: offset)
        return index < closed.count
            ? SegmentReader(closed[index]) : active.map { SegmentReader($0) }
    }

    /// Where the closed segment stands that holds `offset`, or the first after it.
    package func firstClosed(holding offset: Offset) -> Int {
        (0..<closed.count).partitionPoint { closed[$0].endOffset <= offset }
    }

    /// Finds whole batches, beginning with the one that holds `offset`, as they lie in one file.
    ///
    /// The first batch may begin below `offset`: the client skips those records (F-3).
    ///
    /// - Parameters:
    ///   - offset: where the reader is.
    ///   - end: only batches that end at or before it are given: the high watermark, or the last
    ///     stable offset, or the log's end.
    ///   - maxBytes: how many bytes are given at most.
    ///   - wholeFirstBatch: whether the first batch is given though it is larger than `maxBytes`
    ///     (F-1).
    /// - Returns: nil where no batch may be given now.
    /// - Throws: ``LogError/outOfRange(_:available:)`` for an offset below the start or beyond the
    ///   end; at the end there is nothing, but it is no error (F-6).
    package func read(
        from offset: Offset, upTo end: Offset, maxBytes: Int, wholeFirstBatch: Bool
    ) throws(LogError) -> FileSlice? {
        try slice(
            from: offset, upTo: end, maxBytes: maxBytes, wholeFirstBatch: wholeFirstBatch)?.batches
    }

    /// Like ``read(from:upTo:maxBytes:wholeFirstBatch:)``, but also returns an offset after the last returned batch.
    package func slice(
        from offset: Offset, upTo end: Offset, maxBytes: Int, wholeFirstBatch: Bool
    ) throws(LogError) -> (batches: FileSlice, end: Offset)? {
        guard offset >= startOffset, offset <= endOffset else {
            throw .outOfRange(offset, available: startOffset..<endOffset)
        }
        guard offset < end, let (segment, header, position) = try batch(at: offset),
            header.nextOffset <= end
        else { return nil }
        guard header.byteCount <= maxBytes || wholeFirstBatch else { return nil }

        let first = position + header.byteCount
        let limit = position + min(maxBytes, segment.size - position)
        let stop =
            first < limit
            ? try segment.boundary(from: first, by: limit, before: end)
            : (position: first, offset: header.nextOffset)
        do throws(Errno) {
            var batches = FileSlice(
                file: try segment.file(), offset: position, count: stop.position - position,
                lease: lease)
            batches.mayBeginWithGap =
                header.recordCount == 0 || header.baseOffset < offset && header.hasGaps
            return (batches, stop.offset)
        } catch {
            throw .disk(error)
        }
    }

    /// The first batch that holds `offset` or a later one, in whichever segment.
    package func batch(
        at offset: Offset
    ) throws(LogError) -> (segment: SegmentReader, header: RecordBatchHeader, position: Int)? {
        var next = offset
        while next < endOffset, let segment = segment(holding: next) {
            if let (header, position) = try segment.batch(at: next) {
                return (segment, header, position)
            }
            // A compacted segment may have lost its last records.
            guard segment.endOffset > next else { break }
            next = segment.endOffset
        }
        return nil
    }

    /// All segments that reach beyond `offset`, in order.
    package func segments(after offset: Offset) -> [SegmentReader] {
        closed.filter { $0.endOffset > offset }.map { SegmentReader($0) }
            + [active].compactMap { $0 }.filter { $0.endOffset > offset }
            .map { SegmentReader($0) }
    }
}
