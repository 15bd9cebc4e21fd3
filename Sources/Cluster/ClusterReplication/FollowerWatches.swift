import EventLoop
import KafkaProtocol

/// The event loops whose follower fetches wait for news of a partition.
///
/// A waiting fetch reads a partition, and renews its watch, only if ``changes`` has moved. A watch that was removed
/// without a change would never be renewed. So this type alone removes watches, and counts a change whenever it does.
struct FollowerWatches {
    /// Counts every change that could affect the response to a follower's fetch.
    let changes: ChangeCount = ChangeCount()
    private var loops: LoopWatches = LoopWatches()
    /// The lowest high watermark that one of the followers knows and wants to see raised.
    private var highWatermark: Offset = Offset(rawValue: .max)

    /// Adds a watch for a follower that has seen `version` of the changes.
    ///
    /// - Returns: false if there has been a change since.
    mutating func add(_ watch: LoopWatch, after version: Int, above known: Offset) -> Bool {
        guard changes.value == version else { return false }
        highWatermark = min(highWatermark, known)
        loops.insert(watch)
        return true
    }

    /// Counts a change, and takes the loops that must be told of it.
    mutating func take() -> [LoopWatch] {
        changes.note()
        guard !loops.isEmpty else { return [] }
        highWatermark = Offset(rawValue: .max)
        return loops.take()
    }

    /// Counts a new high watermark, and takes the loops if a follower waits for it.
    mutating func take(highWatermark new: Offset) -> [LoopWatch] {
        guard new <= highWatermark else { return take() }
        changes.note()
        return []
    }
}
