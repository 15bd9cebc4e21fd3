import Scheduling
import Syscalls

/// Checks logins on a background thread, and delays the refusal of wrong ones.
///
/// A wrong login keeps its slot until it is refused, so the number of slots bounds how fast passwords can be tried
/// (KIP-306). An address must have fewer slots than are free, so that it cannot lock others out.
final class AuthenticationQueue: Sendable {
    private struct Slots {
        var free: Int
        var taken: [IPAddress: Int] = [:]
    }

    private let slots: Lock<Slots>
    private let delayMs: Int64
    private let checks: WorkQueue
    /// All refusals have the same delay, so they are due in their order.
    private let refusals: WorkQueue
    private let isStopping = Monitor(false)

    init(slots: Int, delayMs: Int64, execution: Execution) {
        self.slots = Lock(Slots(free: slots))
        self.delayMs = delayMs
        checks = WorkQueue(name: "strom-logins", .background(threads: 1), execution: execution)
        refusals = WorkQueue(name: "strom-refusals", .background(threads: 1), execution: execution)
    }

    /// Queues the check of a login, and passes the result to `done`.
    ///
    /// - Returns: false if the address gets no slot.
    func start(
        for address: IPAddress, _ check: @escaping @Sendable () -> Admission,
        done: @escaping @Sendable (Admission) -> Void
    ) -> Bool {
        guard takeSlot(for: address) else { return false }
        checks.add { [self] in
            let admission = check()
            let finish: @Sendable () -> Void = { [self] in
                freeSlot(of: address)
                done(admission)
            }
            guard case .refused = admission else { return finish() }
            let due = Instant.now().advanced(byMilliseconds: delayMs)
            refusals.add { [self] in
                let left = max(due.milliseconds(since: .now()) + 1, 0)
                let _: Bool? = isStopping.wait(milliseconds: left) { $0 ? true : nil }
                finish()
            }
        }
        return true
    }

    /// Drops the logins that wait.
    func stop() {
        isStopping.withLock { $0 = true }
        isStopping.wakeAll()
        checks.stop()
        refusals.stop()
    }

    private func takeSlot(for address: IPAddress) -> Bool {
        slots.withLock { slots in
            guard slots.taken[address] ?? 0 < slots.free else { return false }
            slots.free -= 1
            slots.taken[address, default: 0] += 1
            return true
        }
    }

    private func freeSlot(of address: IPAddress) {
        slots.withLock { slots in
            let left = (slots.taken[address] ?? 1) - 1
            slots.free += 1
            slots.taken[address] = left > 0 ? left : nil
        }
    }
}
