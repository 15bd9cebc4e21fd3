import EventLoop
import Scheduling
import Syscalls

/// A message to the thread of ``Peers``.
enum PeerCommand: Sendable {
    case request(PeerRequest, ConnectionKey, [PeerAddress])
    /// The end of a request whose beginning was sent on a ``LentConnection``.
    case leftOver([UInt8], ConnectionKey, SharedSocket)
    case close(ConnectionKey)
    case wake(Instant)
    /// The addresses of a name; none if it could not be resolved.
    case resolved(PeerAddress, [SocketAddress])
    /// The beginning of the login by Kerberos that has this number.
    case ticket(Int, PeerTickets.Begun)
    case stop
}

/// The queue through which other threads send commands to the thread of ``Peers``.
///
/// The first command starts the thread, so a node that never contacts a peer has no such thread. Commands are refused
/// after ``stop()``, so that no accepted command stays unread.
final class PeerInbox: Sendable {
    private enum Phase {
        case idle
        case running(Waker, ThreadGroup)
        case stopped
    }

    private struct State {
        var phase = Phase.idle
        var events: [PeerCommand] = []
        /// The storage of the events that were read last, for the next ones.
        var spare: [PeerCommand] = []
        /// Whether the thread has taken events, and not done them all yet.
        var isReading: Bool = false
        var lent: [ConnectionKey: LentConnection] = [:]
    }

    private let state = Lock(State())

    /// The storage of a burst of more events is not kept.
    private static let maxSpareCount: Int = 64

    /// Posts an event, and starts the thread with `run` if there is none.
    ///
    /// - Returns: false if the thread was stopped or cannot be started.
    func post(_ event: PeerCommand, run: @escaping @Sendable (Waker) -> Void) -> Bool {
        let waker: Waker? = state.withLock { state in
            switch state.phase {
            case .stopped: return nil
            case .running(let waker, _):
                state.events.append(event)
                return waker
            case .idle:
                let thread = ThreadGroup()
                guard let waker = try? Waker(),
                    (try? thread.start(name: "strom-peers", { run(waker) })) != nil
                else { return nil }
                state.phase = .running(waker, thread)
                state.events.append(event)
                return waker
            }
        }
        waker?.wake()
        return waker != nil
    }

    /// Posts an event if the thread runs.
    func postIfRunning(_ event: PeerCommand) {
        let waker: Waker? = state.withLock { state in
            guard case .running(let waker, _) = state.phase else { return nil }
            state.events.append(event)
            return waker
        }
        waker?.wake()
    }

    /// Returns the connection on which the caller must now send the request; nil if it has to be posted.
    ///
    /// A request never overtakes an event, such as an earlier request for its connection.
    func borrow(
        _ key: ConnectionKey, for request: PeerRequest, to addresses: [PeerAddress]
    ) -> LentConnection? {
        state.withLock { state in
            guard case .running = state.phase, state.events.isEmpty, !state.isReading,
                let index = state.lent.index(forKey: key),
                state.lent.values[index].take(request, to: addresses)
            else { return nil }
            return state.lent.values[index]
        }
    }

    /// Posts the last event, and waits until the thread has ended.
    func stop() {
        let running: (Waker, ThreadGroup)? = state.withLock { state in
            defer { state.phase = .stopped }
            guard case .running(let waker, let thread) = state.phase else { return nil }
            state.events.append(.stop)
            return (waker, thread)
        }
        guard let (waker, thread) = running else { return }
        waker.wake()
        thread.join()
    }

    // MARK: On the thread

    var isEmpty: Bool { state.withLock { $0.events.isEmpty } }

    /// Takes all events, and calls `body` with each.
    func drain(_ body: (PeerCommand) -> Void) {
        var events: [PeerCommand] = []
        state.withLock { state in
            guard !state.events.isEmpty else { return }
            state.isReading = true
            swap(&events, &state.events)
            swap(&state.events, &state.spare)
        }
        guard !events.isEmpty else { return }
        for event in events { body(event) }
        events.removeAll(keepingCapacity: events.count <= Self.maxSpareCount)
        state.withLock { state in
            state.isReading = false
            swap(&events, &state.spare)
        }
    }

    func lend(_ connection: LentConnection, as key: ConnectionKey) {
        state.withLock { $0.lent[key] = connection }
    }

    /// Ends the loan of a connection, and returns the request that was sent on it.
    func takeBack(_ key: ConnectionKey) -> PeerRequest.Sent? {
        state.withLock { $0.lent.removeValue(forKey: key) }?.sent
    }

    /// Records that the thread failed to set up its loop and is exiting; the next event starts a new thread.
    ///
    /// - Returns: the events that it has not read.
    func abandon() -> [PeerCommand] {
        state.withLock { state in
            if case .running = state.phase { state.phase = .idle }
            let events = state.events
            state.events = []
            return events
        }
    }
}
