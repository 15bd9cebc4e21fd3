import EventLoop
import Scheduling
import Syscalls

/// A message to the thread of ``Peers``.
enum PeerCommand: Sendable {
    case request(PeerRequest, ConnectionKey, [PeerAddress])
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
    }

    private let state = Lock(State())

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

    /// Takes all events.
    func drain() -> [PeerCommand] {
        state.withLock { state in
            let events = state.events
            state.events = []
            return events
        }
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
