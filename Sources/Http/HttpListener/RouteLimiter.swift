import Scheduling
import ServiceToolkit
import Syscalls

/// Limits how many requests of one kind may wait for their answers, and chooses the thread that works for them.
///
/// It is a semaphore that never blocks: a request gets a ``Slot`` or is refused.
final class RouteLimiter: Sendable {
    private let slots: Lock<SharedBudget>
    /// Nil if the work begins on the thread of the socket.
    private let queue: WorkQueue?
    /// The enclosing limiter, in which each request needs a slot too.
    private let outer: RouteLimiter?

    /// The slot of one request, which is freed when this object is released.
    final class Slot: Sendable {
        private let user: String
        private let limiter: RouteLimiter
        private let outer: Slot?

        fileprivate init(of user: String, in limiter: RouteLimiter, within outer: Slot?) {
            self.user = user
            self.limiter = limiter
            self.outer = outer
        }

        deinit { limiter.slots.withLock { $0.giveBack(of: user) } }
    }

    /// Creates a limiter of the listener's own work, which does not tell users apart.
    init(slots: Int, _ queue: WorkQueue, within outer: RouteLimiter? = nil) {
        self.outer = outer
        self.slots = Lock(SharedBudget(limit: slots, share: 1))
        self.queue = queue
    }

    /// Creates a limiter of a service, in which one user gets only a share of the slots.
    init(sharing slots: Int, within outer: RouteLimiter? = nil) {
        self.outer = outer
        self.slots = Lock(SharedBudget(limit: slots))
        queue = nil
    }

    /// Starts work, which must keep its slot for as long as its request waits.
    ///
    /// - Returns: false if the user can get no slot.
    func start(for user: String = "", _ work: @escaping @Sendable (Slot) -> Void) -> Bool {
        guard let slot = takeSlot(for: user) else { return false }
        if let queue { queue.add { work(slot) } } else { work(slot) }
        return true
    }

    /// Nil if the user can get no slot.
    func takeSlot(for user: String) -> Slot? {
        let around = outer?.takeSlot(for: user)
        guard outer == nil || around != nil, slots.withLock({ $0.take(for: user) }) else {
            return nil
        }
        return Slot(of: user, in: self, within: around)
    }

    func stop() { queue?.stop() }
}
