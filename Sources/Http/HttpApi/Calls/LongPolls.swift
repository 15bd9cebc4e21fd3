import ClusterBroker
import Scheduling
import Syscalls

/// An endpoint throws this to wait for a broker's answer without a thread.
///
/// It is safe to send, because nothing else of its call runs until it goes on.
struct LongPoll: Error, @unchecked Sendable {
    /// The call goes on when this is readable, and at the deadline at the latest.
    let descriptor: CInt
    let deadline: Instant
    let resume: () throws -> HttpAnswer
}

/// Watches the descriptors of all long polls, on one thread that runs while there are any.
final class LongPolls: Sendable {
    private struct Wait {
        let descriptor: CInt
        let deadline: Instant
        let isAbandoned: @Sendable () -> Bool
        let end: @Sendable () -> Void
    }

    private final class Bell: Sendable {
        let event: EventDescriptor

        init() throws(Errno) { event = try EventDescriptor() }
    }

    private struct State {
        var new: [Wait] = []
        /// Wakes the thread; nil while none watches.
        var bell: Bell?
        var isStopping: Bool = false
    }

    private let state: Lock<State> = Lock(State())
    private let queue: WorkQueue = WorkQueue(name: "strom-polls", .serial, execution: .threads)

    /// How often it looks for callers who have left, and for brokers that have not answered in time.
    private static let checkMs: Int32 = 250

    /// Calls `end` once, when the poll is over or cannot be watched; it must not wait.
    func watch(
        _ poll: LongPoll, unless isAbandoned: @escaping @Sendable () -> Bool,
        then end: @escaping @Sendable () -> Void
    ) {
        let wait: Wait = Wait(
            descriptor: poll.descriptor, deadline: poll.deadline, isAbandoned: isAbandoned, end: end
        )
        let (bell, isFirst): (Bell?, Bool) = state.withLock { state in
            let isFirst: Bool = state.bell == nil
            guard !state.isStopping, let bell = state.bell ?? (try? Bell()) else {
                return (nil, false)
            }
            state.bell = bell
            state.new.append(wait)
            return (bell, isFirst)
        }
        guard let bell else { return end() }
        if isFirst { queue.add { [self] in run(bell) } } else { bell.event.signal() }
    }

    private func run(_ bell: Bell) {
        var waits: [CInt: Wait] = [:]
        var nextCheck: Instant = .now()
        do throws(Errno) {
            var epoll: Epoll = try Epoll()
            try epoll.add(bell.event.descriptor.rawValue, for: .reading, token: .max)
            while let new = takeNew(isIdle: waits.isEmpty) {
                for wait in new { waits[wait.descriptor] = wait }
                for wait in new {
                    try epoll.add(wait.descriptor, for: .reading, token: UInt64(wait.descriptor))
                }
                var over: Set<CInt> = []
                for index in 0..<(try epoll.wait(milliseconds: Self.checkMs)) {
                    if let descriptor = CInt(exactly: epoll.event(index).token) {
                        over.insert(descriptor)
                    } else {
                        bell.event.clear()
                    }
                }
                if case let now = Instant.now(), nextCheck <= now {
                    nextCheck = now.advanced(byMilliseconds: Int64(Self.checkMs))
                    over.formUnion(waits.filter { $1.deadline <= now || $1.isAbandoned() }.keys)
                }
                for descriptor in over {
                    try epoll.remove(descriptor)
                    waits.removeValue(forKey: descriptor)?.end()
                }
            }
        } catch {
            // Without a descriptor or memory to spare, the calls wait on their own threads.
        }
        let unwatched: [Wait] = state.withLock { state in
            guard state.bell === bell else { return [] }
            state.bell = nil
            return exchange(&state.new, with: [])
        }
        for wait in unwatched + waits.values { wait.end() }
    }

    /// Returns nil if the thread is to end.
    private func takeNew(isIdle: Bool) -> [Wait]? {
        state.withLock { state in
            guard !state.isStopping else { return nil }
            guard isIdle, state.new.isEmpty else { return exchange(&state.new, with: []) }
            state.bell = nil
            return nil
        }
    }

    /// Ends all polls.
    func stop() {
        state.withLock { state in
            state.isStopping = true
            return state.bell
        }?.event.signal()
        queue.stop(waitingMs: 250)
    }
}
