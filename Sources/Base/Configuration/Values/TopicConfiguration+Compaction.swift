extension TopicConfiguration {
    /// Returns the maximum age of an active segment, less a jitter that is derived from `seed`.
    ///
    /// In a compacted topic it is at most `max.compaction.lag.ms`, because compaction skips the active segment.
    package func maxSegmentMs(seed: @autoclosure () -> UInt64) -> Int64 {
        let longest =
            cleanupPolicy.contains(.compact) ? min(segmentMs, maxCompactionLagMs) : segmentMs
        guard segmentJitterMs > 0 else { return longest }
        return longest - Int64(seed() % UInt64(min(segmentJitterMs, longest)))
    }

    /// Whether a test can wait for a segment to be closed.
    package var hasShortSegments: Bool {
        maxSegmentMs(seed: 0) <= Self.maxShortMs || segmentBytes <= 16 << 20
    }

    /// Whether a test can wait for retention to delete records.
    package var hasShortRetention: Bool {
        (0...Self.maxShortMs).contains(retentionMs) || retentionBytes >= 0 && hasShortSegments
    }

    private static var maxShortMs: Int64 { 60_000 }
}
