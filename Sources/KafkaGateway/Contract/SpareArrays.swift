/// A few empty arrays that have kept their memory.
struct SpareArrays<Element> {
    private var arrays: [[Element]] = []
    let maxCount: Int
    /// The size of the largest array that is kept.
    let maxBytes: Int

    /// The defaults suit a response, which needs one array of partitions for each of its topics.
    ///
    /// Beside the work on 64 KiB of elements, an allocation does not count.
    init(maxCount: Int = 8, maxBytes: Int = 64 << 10) {
        self.maxCount = maxCount
        self.maxBytes = maxBytes
    }

    /// An empty array.
    mutating func take() -> [Element] { arrays.popLast() ?? [] }

    /// Empties an array, and keeps its memory if the limits allow it.
    mutating func giveBack(_ array: inout [Element]) {
        defer { array = [] }
        guard arrays.count < maxCount,
            1...maxBytes ~= array.capacity * MemoryLayout<Element>.stride
        else { return }
        array.removeAll(keepingCapacity: true)
        arrays.append(array)
    }
}
