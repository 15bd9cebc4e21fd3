/// What a ControlFaults request asks for, numbered as on the wire.
package enum FaultAction: Int8, Sendable {
    /// Lists the faults.
    case list = 0
    /// Fails if the fault could not be added.
    case check = 1
    /// Checks the fault, and reserves an id for it that is not below the request's; the answer has it as `LastId`.
    case reserve = 2
    case add = 3
    /// Removes the fault with the id, or all for -1, and lists what was removed.
    case clear = 4
    /// From another broker: counts a request for the fault with the id, and answers whether the fault takes it.
    case count = 5
    /// From another broker: tells the counts of the fault with the id.
    case share = 6
    /// Has the broker's replicas of the topic compacted; every answer says whether that is still under way.
    case compact = 7
    /// Answers when the broker has all metadata that was acknowledged before.
    case catchUp = 8
    /// Lists the partitions that consumers have fetched, once for each connection.
    case listReaders = 9
}

/// The kinds of faults; the raw values are on the wire and on the command line.
package enum FaultKind: String, Sendable {
    case loseRequest = "lose-request"
    case loseResponse = "lose-response"
    case hold
    case delay
    case error
}
