package import KafkaProtocol
package import LogEngine

/// How far a partition has come, in its log or in a write-ahead log.
package struct WalPosition: Sendable, Equatable {
    /// Clients have deleted the records before this offset.
    package var start: Offset
    package var end: Offset

    package init(start: Offset = .zero, end: Offset = .zero) {
        self.start = start
        self.end = end
    }

    /// Whether the tier has all records and deletions up to here.
    package func isCovered(by pointer: TierPointer?) -> Bool {
        start <= pointer?.startOffset ?? .zero && end <= pointer?.endOffset ?? .zero
    }
}

/// The writer of the broker's write-ahead log, as replicas see it.
package protocol WalObserver: AnyObject, Sendable {
    /// Whether so much waits for the store that producers are refused; a replica asks under its lock.
    var isFull: Bool { get }

    /// Tells of new batches or a new start; event loops call it, so it must not wait.
    func replicaChanged(_ replica: Replica, byteCount: Int)

    /// Tells that a producer can send nothing more before the next upload; event loops call it too.
    func producerWaits()
}

/// What a diskless replica knows of its broker's write-ahead log.
///
/// The replica's lock guards it.
final class ReplicaWal {
    /// Nil until the replica is connected to the writer.
    var observer: (any WalObserver)?
    /// What the object store has for sure.
    var confirmed: WalPosition = WalPosition()
    /// The log's count of written bytes and its start, when the observer was last told.
    var reported: (byteCount: Int, start: Offset) = (0, .zero)
    /// The tier may take what has been replayed so far, because the rest does not fit beside it.
    var tiersReplay: Bool = false
    /// The leader is about to resign, and takes no more writes.
    var isDraining: Bool = false
    /// The partition has taken its share of the cache, and takes no records from clients.
    var isFull: Bool = false
    /// The cache may drop the segments before the first offset now, and before the second at the next call.
    var evictable: (now: Offset, next: Offset) = (.zero, .zero)
    /// The batches of the tier, which were downloaded for a coordinator, and the offset behind them.
    var preloaded: (slices: [FileSlice], end: Offset) = ([], .zero)
}
