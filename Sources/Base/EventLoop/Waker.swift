internal import Synchronization
package import Syscalls

/// Wakes a loop that sleeps in the kernel, and needs no system call while the loop is awake.
///
/// The loop arms the waker, checks once more for work, and only then sleeps. A sender first posts its work and then
/// calls ``wake()``. So either the loop sees the work, or the sender sees the armed waker, and no wake-up is lost.
package final class Waker: Sendable {
    private let event: EventDescriptor
    private let isArmed = Atomic(false)

    package init() throws(Errno) {
        event = try EventDescriptor()
    }

    /// Wakes the loop if it is asleep; any thread may call this.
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

    /// Announces that the loop is about to sleep; it must check for work after this call.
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
        event.clear()
    }
}
