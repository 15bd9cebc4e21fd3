import KafkaProtocol

/// Counts the bytes that a waiting fetch still needs to reach its minimum.
///
/// Only partitions that have advanced are counted again, so the cost of an append does not depend on
/// the number of partitions in the fetch.
struct MissingBytes {
    private var count = 0
    /// The partitions that have moved and were not looked at.
    private var moved: [Int] = []

    /// Starts counting down from the `count` bytes that a reading lacks.
    mutating func begin(with count: Int) {
        self.count = count
        moved.removeAll(keepingCapacity: true)
    }

    /// Notes that a partition has moved, unless any batch would be enough: then the fetch reads at once.
    mutating func noteMove(of place: Int) {
        if count > RecordBatchHeader.byteCount { moved.append(place) }
    }

    /// Subtracts the new bytes of the partitions that have advanced, which `newBytes` counts.
    ///
    /// - Returns: whether bytes are still missing. False also where it is not known what has moved, or something
    ///   else has changed: then the fetch must read again.
    mutating func countMoved(newBytes: (Int) -> Int?) -> Bool {
        defer { moved.removeAll(keepingCapacity: true) }
        guard !moved.isEmpty else { return false }
        for place in moved {
            guard let byteCount = newBytes(place) else { return false }
            count -= byteCount
        }
        return count > 0
    }
}
