package import KafkaProtocol

/// What the headers of batches tell of a range of offsets.
package struct RangeCounts: Sendable {
    /// The offsets that are known to have no record: transaction markers, and what compaction has removed.
    package var vacant: Int64 = 0
    /// Whether all other offsets are known to have a record.
    package var isComplete = false
    /// The timestamp of the first record.
    package var firstTimeMs: Int64?
}

extension LogView {
    /// Counting reads this much at a time, and about 16 times at most, because an event loop waits for it.
    private static var countingBytes: Int { 4096 }

    /// The commands show ages in tenths of a second.
    private static var momentMs: Int64 { 50 }
    /// A batch is expanded no further for the time of a record, because an event loop waits for that too.
    private static var maxExpandedBytes: Int { 4 << 20 }

    /// Looks at the batches in a range from its start; `stopsAtRecord` ends at the first that has a record.
    package func counts(of range: Range<Offset>, stopsAtRecord: Bool) throws -> RangeCounts {
        var counts = RangeCounts()
        var next = range.lowerBound
        var budget = 16 * Self.countingBytes
        var isSure = true
        segments: while next < range.upperBound, let (segment, _, start) = try batch(at: next) {
            var scan = HeaderScan(
                try segment.file(), from: start, to: segment.size, chunk: Self.countingBytes)
            while next < range.upperBound, let (header, position) = try scan.next() {
                guard header.baseOffset < range.upperBound else { break segments }
                guard budget > 0, header.nextOffset > next else { return counts }
                let end = min(header.nextOffset, range.upperBound)
                let offsets = end.rawValue - next.rawValue
                let records = header.isControl ? 0 : min(max(0, Int64(header.recordCount)), offsets)
                counts.vacant += offsets - records
                if records > 0, counts.firstTimeMs == nil {
                    let isWhole = header.baseOffset >= next
                    counts.firstTimeMs = time(from: next, in: header, at: position, of: segment)
                    // The header of a compacted batch does not say which of its offsets are left.
                    isSure = isWhole || header.recordCount > header.lastOffsetDelta
                    if stopsAtRecord { return counts }
                }
                budget -= min(header.byteCount, Self.countingBytes)
                next = end
            }
            guard scan.position > start else { return counts }
            budget -= Self.countingBytes
        }
        counts.vacant += range.upperBound.rawValue - next.rawValue
        counts.isComplete = isSure
        return counts
    }

    /// The timestamp of a batch's first record from an offset on.
    ///
    /// Most batches are made within a moment, so their header is exact enough. Only the others are read. The header also
    /// stands in for a damaged batch, since a group that is stuck there must keep its lag.
    private func time(
        from offset: Offset, in header: RecordBatchHeader, at position: Int,
        of segment: SegmentReader
    ) -> Int64 {
        var time: Int64 = header.timestamp(ofDelta: 0)
        guard header.baseOffset < offset, !(0...Self.momentMs ~= header.maxTimestamp &- time)
        else { return time }
        try? records(of: segment, header, position, Self.maxExpandedBytes, { _ in }) {
            if $0 >= offset { time = $1 }
            return $0 < offset
        }
        return time
    }
}
