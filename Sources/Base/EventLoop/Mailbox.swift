internal import Synchronization
public import Syscalls

/// A queue of events from other threads to one loop, in the order in which they were posted.
///
/// Any thread may post; only the loop reads. An event posted while the loop is awake costs a lock
/// and no system call. What handles events is inlinable, because it would otherwise look up their type each time.
@usableFromInline package final class Mailbox<Event: Sendable>: Sendable {
    /// What wakes the loop that reads the events.
    package let waker: Waker
    /// The queue, and the empty storage that replaces it when it is drained.
    @usableFromInline let events: Lock<(posted: [Event], spare: [Event])> = Lock(([], []))
    /// Changed under the lock, and read without it: in most turns of a loop there is no event.
    private let hasEvents = Atomic(false)

    /// Makes a mailbox with a waker of its own.
    package convenience init() throws(Errno) {
        self.init(waker: try Waker())
    }

    /// Makes a mailbox; a loop with several reads them all when it wakes.
    package init(waker: Waker) {
        self.waker = waker
    }

    /// Appends an event, and wakes the loop if it is asleep.
    @inlinable package func post(_ event: Event) {
        append(event)
        wake()
    }

    @inlinable func append(_ event: Event) {
        events.withLock { events in
            events.posted.append(event)
            note(hasEvents: true)
        }
    }

    @usableFromInline func wake() { waker.wake() }

    @usableFromInline func note(hasEvents new: Bool) {
        hasEvents.store(new, ordering: .sequentiallyConsistent)
    }

    /// Puts the same event into several mailboxes, and wakes the loops only then.
    ///
    /// A loop that this call wakes can rely on all mailboxes having the event. A loop that is already awake may read it
    /// a moment earlier.
    package static func post(_ event: Event, to mailboxes: [Mailbox]) {
        for mailbox in mailboxes { mailbox.append(event) }
        for mailbox in mailboxes { mailbox.wake() }
    }

    /// Whether no event is queued.
    @usableFromInline package var isEmpty: Bool {
        !hasEvents.load(ordering: .sequentiallyConsistent)
    }

    /// Blocks until an event is queued; this is for a thread without a loop.
    package func wait() throws(Errno) {
        waker.arm()
        defer { waker.disarm() }
        guard isEmpty else { return }
        try waker.sleep()
    }

    /// Removes and returns all queued events.
    @inlinable package func drain() -> [Event] {
        guard !isEmpty else { return [] }
        return events.withLock { events in
            note(hasEvents: false)
            return exchange(&events.posted, with: exchange(&events.spare, with: []))
        }
    }

    /// Removes all queued events and reads each; their storage is used again, so that posting allocates nothing.
    @inlinable package func drain(_ read: (Event) -> Void) {
        var taken: [Event] = drain()
        for event in taken { read(event) }
        // The storage of a burst is freed.
        guard !taken.isEmpty, taken.capacity <= 1024 else { return }
        taken.removeAll(keepingCapacity: true)
        events.withLock { [taken] in $0.spare = taken }
    }
}

extension Mailbox: Hashable {
    @usableFromInline package static func == (left: Mailbox, right: Mailbox) -> Bool {
        left === right
    }

    @usableFromInline package func hash(into hasher: inout Hasher) {
        hasher.combine(ObjectIdentifier(self))
    }
}
