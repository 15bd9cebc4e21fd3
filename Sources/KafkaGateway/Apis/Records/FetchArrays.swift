import KafkaMessages

/// The arrays in which an event loop works on a fetch, so that a steady flow of fetches allocates none of them.
///
/// Each is given back before the loop turns to another request. A fetch that waits holds none.
struct FetchArrays {
    var targets: SpareArrays<FetchTarget> = SpareArrays()
    var parts: SpareArrays<FetchReading.Part> = SpareArrays()
    var outcomes: SpareArrays<FetchOutcome> = SpareArrays()
    var topics: SpareArrays<FetchResponse.Responses> = SpareArrays()
    var partitions: SpareArrays<FetchResponse.Responses.Partitions> = SpareArrays()
}

/// A few empty arrays that have kept their memory.
struct SpareArrays<Element> {
    private var arrays: [[Element]] = []

    /// A response needs one array of partitions for each of its topics.
    static var maxCount: Int { 8 }
    /// Beside the work on so many elements, an allocation does not count.
    static var maxBytes: Int { 64 << 10 }

    /// An empty array.
    mutating func take() -> [Element] { arrays.popLast() ?? [] }

    /// Empties an array, and keeps its memory if the limits allow it.
    mutating func giveBack(_ array: inout [Element]) {
        defer { array = [] }
        guard arrays.count < Self.maxCount,
            1...Self.maxBytes ~= array.capacity * MemoryLayout<Element>.stride
        else { return }
        array.removeAll(keepingCapacity: true)
        arrays.append(array)
    }
}
