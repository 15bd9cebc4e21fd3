package import Syscalls

/// Runs the sockets, timers and mailboxes of one thread, on epoll.
///
/// An event loop and all that is registered with it belong to one thread. It is not Sendable, so
/// the compiler keeps it there; other threads reach it through a ``Mailbox`` with its waker.
///
/// In each iteration, called a turn, the loop sleeps until something happens. It then reads the mailboxes, serves the
/// sockets, fires the due timers, and finally runs the work that these have deferred. Mailboxes come first, so that a
/// change which a client has seen on one connection is visible on every other (docs/internals/architecture.md,
/// *Threads*). Timers come after the sockets, so that no session expires while its heartbeat waits to be read.
///
/// A turn often posts events to its own loop, as when an append wakes a follower's fetch. It reads them once more at its
/// end, which saves a call of `epoll_wait` that would return at once.
package final class EventLoop {
    /// The time at which the turn began; all code in the turn uses it as the current time.
    package private(set) var now = Instant.now()
    private var epoll: Epoll
    private var channels = ChannelTable()
    private(set) var timers: Timers<Action> = Timers()
    private let waker: Waker
    private var isStopped = false

    /// What a timer does; a bare closure would be wrapped in a new one on the heap when it enters a generic type.
    struct Action {
        let run: () -> Void
    }

    /// If a timer is overdue by more than this, the loop assumes that the whole process was paused.
    private static let pauseMs: Int64 = 250
    /// The most polls after a pause; the bound keeps busy sockets from delaying the timers for ever.
    private static let roundsAfterPause = 64
    /// The token of the waker; no channel has generation 0.
    private static let wakerToken: UInt64 = 0

    /// Makes a loop; `waker` is that of the mailbox which it reads.
    package init(wokenBy waker: Waker) throws(Errno) {
        self.waker = waker
        epoll = try Epoll()
        // The waker is never read, which saves a system call for each wake-up. Its count has 64 bits.
        try epoll.add(waker.descriptor, for: [.reading, .edges], token: Self.wakerToken)
    }

    /// Begins to watch a descriptor for a channel, which the loop holds until ``remove(_:descriptor:)``.
    package func add(
        _ channel: any Channel, descriptor: CInt, for interest: Readiness
    ) throws(Errno) -> ChannelToken {
        let token = channels.insert(channel)
        do {
            try epoll.add(descriptor, for: interest, token: token.rawValue)
        } catch {
            channels.remove(token)
            throw error
        }
        return token
    }

    /// Changes what a channel is watched for.
    package func change(_ token: ChannelToken, descriptor: CInt, to interest: Readiness) {
        do {
            try epoll.change(descriptor, to: interest, token: token.rawValue)
        } catch {
            preconditionFailure("epoll: \(error)")
        }
    }

    /// Forgets a channel.
    ///
    /// Its token names nothing afterwards, and no event reaches it.
    package func remove(_ token: ChannelToken, descriptor: CInt) {
        channels.remove(token)
        try? epoll.remove(descriptor)
    }

    /// The channel of a token, or nil where it is gone.
    package func channel(_ token: ChannelToken) -> (any Channel)? {
        channels[token]
    }

    /// Runs `action` once, at `deadline` or soon after.
    ///
    /// It allocates nothing if the caller keeps `action` for all its timers.
    @discardableResult
    package func schedule(at deadline: Instant, _ action: @escaping () -> Void) -> TimerToken {
        timers.add(Action(run: action), at: deadline)
    }

    /// Cancels a timer; it does nothing if the timer has fired.
    package func cancel(_ timer: TimerToken) {
        timers.cancel(timer)
    }

    /// Ends ``run(hasEvents:readEvents:atEnd:)`` after this turn.
    package func stop() {
        isStopped = true
    }

    /// Takes turns until ``stop()``.
    ///
    /// - Parameters:
    ///   - hasEvents: whether a mailbox has an event.
    ///   - readEvents: reads all events of the mailboxes.
    ///   - atEnd: does what was left for the end of the turn.
    package func run(hasEvents: () -> Bool, readEvents: () -> Void, atEnd: () -> Void = {}) {
        while !isStopped {
            turn(hasEvents: hasEvents, readEvents: readEvents, atEnd: atEnd)
        }
    }

    /// Takes one turn, sleeping at most until the next timer is due.
    package func turn(hasEvents: () -> Bool, readEvents: () -> Void, atEnd: () -> Void = {}) {
        waker.arm()
        let count = wait(milliseconds: hasEvents() ? 0 : sleepMs())
        waker.disarm()
        now = .now()
        readEvents()
        serve(count)
        serveWhatCameInAPause(readEvents: readEvents)
        fireTimers()
        atEnd()
        guard !isStopped, hasEvents() else { return }
        now = .now()
        readEvents()
        atEnd()
    }

    /// How long the loop may sleep; -1 for ever.
    private func sleepMs() -> Int32 {
        guard let next = timers.next else { return -1 }
        let nanoseconds = next.nanoseconds - Instant.now().nanoseconds
        // Rounded up: a loop that wakes too early finds nothing due and turns for nothing.
        return Int32(clamping: max(0, (nanoseconds + 999_999) / 1_000_000))
    }

    private func wait(milliseconds: Int32) -> Int {
        do {
            return try epoll.wait(milliseconds: milliseconds)
        } catch {
            preconditionFailure("epoll: \(error)")
        }
    }

    private func serve(_ count: Int) {
        for index in 0..<count {
            let (token, readiness) = epoll.event(index)
            guard token != Self.wakerToken else { continue }
            channels[ChannelToken(rawValue: token)]?.ready(for: readiness)
        }
    }

    /// After a pause of the process (SIGSTOP, a sleeping machine) reads what the sockets hold
    /// before any timer fires.
    private func serveWhatCameInAPause(readEvents: () -> Void) {
        guard let next = timers.next, now.milliseconds(since: next) > Self.pauseMs else { return }
        for _ in 0..<Self.roundsAfterPause {
            let count = wait(milliseconds: 0)
            guard count > 0 else { break }
            readEvents()
            serve(count)
        }
    }

    private func fireTimers() {
        while let action = timers.takeDue(now: now) {
            action.run()
        }
    }
}
