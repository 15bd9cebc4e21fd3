package import KafkaProtocol
import Syscalls

/// What retention, compaction and lookups need to know of one segment, or of several that follow each other.
package struct SegmentSpan: Sendable, Equatable {
    package let baseOffset: Offset
    /// The offset after the last record.
    package let endOffset: Offset
    /// The size of the batches.
    let byteCount: Int64
    /// The time from which the age of the first segment counts, and the latest such time of any segment.
    let oldestTime: Timestamp
    let latestTime: Timestamp
    /// The smallest timestamp with which a segment begins; the distant future if none has one.
    let firstTimestamp: Timestamp
    /// No record has a larger timestamp.
    let largestTimestamp: Int64

    /// The span that reaches from the beginning of this one to the end of the next.
    func joined(with next: SegmentSpan) -> SegmentSpan {
        SegmentSpan(
            baseOffset: baseOffset, endOffset: next.endOffset,
            byteCount: byteCount + next.byteCount, oldestTime: oldestTime,
            latestTime: max(latestTime, next.latestTime),
            firstTimestamp: min(firstTimestamp, next.firstTimestamp),
            largestTimestamp: max(largestTimestamp, next.largestTimestamp))
    }
}

extension TieredSegment {
    var span: SegmentSpan {
        SegmentSpan(
            baseOffset: baseOffset, endOffset: endOffset, byteCount: Int64(byteCount),
            oldestTime: latestTime, latestTime: latestTime,
            firstTimestamp: firstTimestamp > 0
                ? Timestamp(rawValue: firstTimestamp) : .distantFuture,
            largestTimestamp: largestTimestamp)
    }
}

extension ArraySlice<TieredSegment> {
    /// Nil without segments.
    var span: SegmentSpan? {
        first.map { dropFirst().reduce($0.span) { $0.joined(with: $1.span) } }
    }
}
