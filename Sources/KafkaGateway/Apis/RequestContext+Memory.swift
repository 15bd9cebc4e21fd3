extension RequestContext {
    /// Reserves memory for a response with `count` elements, and returns whether there is room.
    ///
    /// An element may take a few bytes in the request and many times as much in the response. ``ApiTable`` reserves an
    /// amount for each element that is enough for most APIs. An API that needs more, or that answers with more elements
    /// than were requested, calls this before it has any effect. `bytes` is the size of the largest element while the
    /// response is built. `unsent` is its size once encoded, if that is much less.
    ///
    /// If there is no room, the API returns ``Outcome/close(_:)``. That ends the connection if the response would exceed
    /// half of `strom.memory.bytes`. If memory is only short at the moment, it is turned into ``Outcome/later``.
    func hasRoom(for count: Int, each bytes: Int, unsent: Int? = nil) -> Bool {
        loop.memory.take(
            forAnswer: count.multipliedReportingOverflow(by: bytes).partialValue,
            unsent: unsent.map { count.multipliedReportingOverflow(by: $0).partialValue })
    }

    /// Returns how many elements of a size fit into the largest response.
    func maxParts(each bytes: Int) -> Int { loop.memory.maxResponseBytes / bytes }
}
