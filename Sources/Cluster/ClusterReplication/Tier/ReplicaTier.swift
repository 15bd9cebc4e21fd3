import KafkaProtocol
import LogEngine

/// What a replica knows of its partition in the object store.
///
/// The replica's lock guards it.
final class ReplicaTier {
    /// Both are nil if this broker was started without the object store.
    let log: (any RemoteLog)?
    let observer: (any TierObserver)?
    /// What the object store holds, as the metadata log says; nil for nothing.
    var pointer: TierPointer?
    /// Records before it were deleted.
    var deletedBefore: Offset
    /// The offset up to which this broker has found the segments in its store; the leader may wrongly use another one.
    var confirmedEnd = Offset.zero

    init(_ log: (any RemoteLog)?, _ observer: (any TierObserver)?, deletedBefore: Offset) {
        self.log = log
        self.observer = observer
        self.deletedBefore = deletedBefore
    }

    /// Where the partition begins, whose log begins at `localStart` on this broker.
    func startOffset(before localStart: Offset) -> Offset {
        // Segments that end before the log are of no use: records between them and the log are missing.
        guard let pointer, pointer.endOffset >= localStart else { return localStart }
        return min(max(pointer.startOffset, deletedBefore), localStart)
    }

    /// Returns the tiered range to read `offset` from; nil if the offset is in the local log or before the start.
    func range(holding offset: Offset, before localStart: Offset?) -> TieredRange? {
        guard let localStart, offset < localStart, offset >= startOffset(before: localStart) else {
            return nil
        }
        return pointer.map { TieredRange(source: log, pointer: $0) }
    }
}
