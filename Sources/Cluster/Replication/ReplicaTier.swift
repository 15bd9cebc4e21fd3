import Configuration
import KafkaProtocol
package import LogEngine
import LogTier
import ObjectStorage
import Syscalls

/// What a replica knows of its partition in the object store.
///
/// The replica's lock guards it.
package final class ReplicaTier {
    /// Nil if this broker was started without the object store.
    let log: TieredLog?
    /// What the object store holds, as the metadata log says; nil for nothing.
    package var pointer: TierPointer?
    /// Records before it were deleted.
    var deletedBefore: Offset
    /// The store has shown this broker the segments up to here: the leader may write to another one by mistake.
    var confirmedEnd = Offset.zero
    /// The segment there was lost; the store is asked again at this time.
    var nextConfirmation: Instant?
    /// What the leader does there.
    var copying = TierCopying()
    /// What the last round began with, and whether it found nothing to do.
    var lastRound: (basis: TierRound.Basis, isSettled: Bool)?
    /// No compaction is due before this time, while pointer and settings stay.
    var nextCompaction: (time: Timestamp, pointer: TierPointer, configuration: TopicConfiguration)?

    init(_ log: TieredLog?, deletedBefore: Offset) {
        self.log = log
        self.deletedBefore = deletedBefore
    }

    /// Where the partition begins, whose log begins at `localStart` on this broker.
    func startOffset(before localStart: Offset) -> Offset {
        // Segments that end before the log are of no use: records between them and the log are missing.
        guard let pointer, pointer.endOffset >= localStart else { return localStart }
        return min(max(pointer.startOffset, deletedBefore), localStart)
    }

    /// Where to read `offset`; nil if the log has it, or nobody.
    func range(holding offset: Offset, before localStart: Offset?) -> TieredRange? {
        guard let localStart, offset < localStart, offset >= startOffset(before: localStart) else {
            return nil
        }
        return pointer.map { TieredRange(source: log, pointer: $0) }
    }
}

/// Records that the object store has, and the log of this broker has no more.
struct TieredRange: Sendable {
    let source: TieredLog?
    let pointer: TierPointer

    var log: TieredLog {
        get throws(ReadPending) {
            guard let source else { throw .failed(.refused("strom.tier is not set")) }
            return source
        }
    }
}
