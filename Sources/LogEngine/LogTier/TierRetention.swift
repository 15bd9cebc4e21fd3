import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

/// Decides which segments of the object store have expired; it is asked about them from the oldest on.
struct TierRetention {
    private let startOffset: Offset
    /// Records from here on stay, whatever their age and size.
    private let kept: Offset
    /// Segments from before this time are too old.
    private let oldest: Timestamp
    /// The number of bytes by which the partition exceeds `retention.bytes`.
    private var excess: Int64

    /// For a partition of `byteCount` bytes, with those on the disk, that begins at `startOffset`.
    ///
    /// A limit below zero means none, as in Kafka.
    init(
        _ configuration: TopicConfiguration, byteCount: Int64, startOffset: Offset,
        keepingFrom kept: Offset = Offset(rawValue: .max), now: Timestamp
    ) {
        let (milliseconds, bytes) = configuration.retention
        self.startOffset = startOffset
        self.kept = kept
        oldest = milliseconds < 0 ? .distantPast : now.earlier(byMilliseconds: milliseconds)
        excess = bytes < 0 ? -1 : byteCount - bytes
    }

    /// Whether all segments of `span` have expired; if so, their size is subtracted from the excess.
    mutating func takes(_ span: SegmentSpan) -> Bool {
        let isDue = span.latestTime < oldest || excess >= span.byteCount
        guard isDue && span.endOffset <= kept || span.endOffset <= startOffset else { return false }
        excess -= span.byteCount
        return true
    }

    /// Whether the first of the next segments may have expired.
    func mayTakeFirst(of span: SegmentSpan) -> Bool {
        span.oldestTime < oldest || excess > 0 || span.baseOffset < startOffset
    }
}
