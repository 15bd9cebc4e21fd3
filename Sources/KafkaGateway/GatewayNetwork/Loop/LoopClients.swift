internal import Syscalls

/// The sockets of a loop, where another thread can end their connections while a disk blocks the loop.
///
/// Loops write to the page cache themselves. A loop that waits in such a write can neither answer nor close, so its
/// clients would stay until their own time-outs, long after other brokers have taken over. While a disk hangs, each loop
/// is probed through its mailbox. One that leaves several probes unread counts as blocked.
final class LoopClients: Sendable {
    private let state: Lock<State> = Lock(State())

    private struct State {
        var sockets: [ObjectIdentifier: ClientSocket] = [:]
        var unreadProbes: Int = 0
    }

    /// What follows from a probe.
    enum Probe: Equatable {
        /// The loop has read all earlier ones, and must be sent this one.
        case due
        case unread
        /// The loop is blocked, and so many connections were ended.
        case blocked(disconnected: Int)
    }

    /// Probes are counted instead of the time, so that a pause of the whole process does not look like a blocked loop.
    private static let maxUnreadProbes: Int = 3

    func add(_ client: ClientSocket) {
        state.withLock { $0.sockets[ObjectIdentifier(client)] = client }
    }

    func remove(_ client: ClientSocket) {
        state.withLock { $0.sockets[ObjectIdentifier(client)] = nil }
    }

    /// Counts a probe, and ends the connections if the loop is blocked; the loop closes the sockets when it goes on.
    func probe() -> Probe {
        state.withLock { state in
            state.unreadProbes += 1
            guard state.unreadProbes > Self.maxUnreadProbes else {
                return state.unreadProbes == 1 ? .due : .unread
            }
            defer { state.sockets = [:] }
            for client in state.sockets.values { client.socket.disconnect() }
            return .blocked(disconnected: state.sockets.count)
        }
    }

    /// Notes that the loop runs.
    func answerProbe() { state.withLock { $0.unreadProbes = 0 } }
}
