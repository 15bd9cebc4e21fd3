internal import Synchronization
package import Syscalls

/// What wakes a loop that sleeps in the kernel, and costs next to nothing while it is awake.
///
/// The loop arms the waker, looks once more whether there is work, and only then sleeps. A sender
/// posts first and wakes then: either the loop saw the work, or the waker was armed.
package final class Waker: Sendable {
    private let event: EventDescriptor
    private let isArmed = Atomic(false)

    package init() throws(Errno) {
        event = try EventDescriptor()
    }

    /// Wakes the loop where it sleeps; any thread may.
    package func wake() {
        guard isArmed.load(ordering: .sequentiallyConsistent),
            isArmed.exchange(false, ordering: .sequentiallyConsistent)
        else { return }
        event.signal()
    }

    /// The descriptor that can be read after ``wake()``.
    var descriptor: CInt {
        event.descriptor.rawValue
    }

    /// The loop is about to sleep; it looks for work after this.
    func arm() {
        isArmed.store(true, ordering: .sequentiallyConsistent)
    }

    /// The loop is awake.
    func disarm() {
        isArmed.store(false, ordering: .sequentiallyConsistent)
    }

    /// Sleeps until ``wake()``: for a thread that has no loop, between ``arm()`` and
    /// ``disarm()``.
    func sleep() throws(Errno) {
        _ = try event.descriptor.waitUntilReadable()
        silence()
    }

    /// Takes back the signal that woke the loop.
    func silence() {
        event.clear()
    }
}
