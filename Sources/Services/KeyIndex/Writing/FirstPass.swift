import KafkaProtocol
import Syscalls

/// The time limit for a new run's first pass through a log that is compacted in the tier.
///
/// The tier keeps a tombstone for `delete.retention.ms` after the compaction that removes the older values of its key.
/// So the run has that long from the first compaction that ends while it reads, like any consumer. Only a compaction
/// purges, and the index blocks further compactions while it reads, so the run may take longer.
struct FirstPass {
    private let cleanedInTier: Offset
    /// The last time at which `cleanedInTier` was seen unchanged.
    private var lastUnchanged: Instant
    private var lastSeen: Offset

    init(cleanedInTier: Offset, now: Instant) {
        self.cleanedInTier = cleanedInTier
        lastUnchanged = now
        lastSeen = cleanedInTier
    }

    /// Whether the tier still has each tombstone for a value that the run has read.
    mutating func lasts(cleanedInTier: Offset, retentionMs: Int64, now: Instant) -> Bool {
        guard cleanedInTier == self.cleanedInTier else {
            defer { lastSeen = cleanedInTier }
            return cleanedInTier == lastSeen || now.milliseconds(since: lastUnchanged) < retentionMs
        }
        lastUnchanged = now
        return true
    }
}
