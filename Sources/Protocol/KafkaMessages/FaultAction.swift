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
}

/// The kinds of faults; the raw values are on the wire and on the command line.
package enum FaultKind: String, Sendable {
    case loseRequest = "lose-request"
    case loseResponse = "lose-response"
    case hold
    case delay
    case error
}
