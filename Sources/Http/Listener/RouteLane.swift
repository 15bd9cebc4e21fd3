import Scheduling
import Syscalls

/// Limits how many requests of one kind may wait for their answers, and chooses the thread that works for them.
///
/// It is a semaphore that never blocks: a request gets a ``Slot`` or is refused.
final class RouteLane: Sendable {
    private let freeSlots: Lock<Int>
    /// Nil if the work begins on the thread of the socket.
    private let queue: WorkQueue?
    /// The enclosing lane, in which each request needs a slot too.
    private let outer: RouteLane?

    /// The slot of one request, which is freed when this object is released.
    final class Slot: Sendable {
        private let lane: RouteLane
        private let outer: Slot?

        fileprivate init(in lane: RouteLane, within outer: Slot?) {
            self.lane = lane
            self.outer = outer
        }

        deinit { lane.freeSlots.withLock { $0 += 1 } }
    }

    init(slots: Int, _ queue: WorkQueue?, within outer: RouteLane? = nil) {
        self.outer = outer
        freeSlots = Lock(slots)
        self.queue = queue
    }

    /// Starts work, which must keep its slot for as long as its request waits.
    ///
    /// - Returns: false if all slots are taken.
    func start(_ work: @escaping @Sendable (Slot) -> Void) -> Bool {
        guard let slot = takeSlot() else { return false }
        if let queue { queue.add { work(slot) } } else { work(slot) }
        return true
    }

    /// Nil if all slots are taken.
    func takeSlot() -> Slot? {
        let around = outer?.takeSlot()
        guard outer == nil || around != nil else { return nil }
        let isFree = freeSlots.withLock { free in
            guard free > 0 else { return false }
            free -= 1
            return true
        }
        return isFree ? Slot(in: self, within: around) : nil
    }

    func stop() { queue?.stop() }
}
