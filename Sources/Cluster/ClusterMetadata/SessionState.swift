/// What a session says about the process of a broker.
package enum SessionState: Sendable {
    /// The connection of its heartbeats is open.
    case connected
    /// It has no such connection, and counts as alive until its time is over.
    case disconnected
    case ended
}
