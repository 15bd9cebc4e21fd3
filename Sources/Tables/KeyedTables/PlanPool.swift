package import Bytes
package import Syscalls
package import Telemetry

/// Caches the plans that requests have compiled for a topic, so that later requests can reuse them.
///
/// A request has exclusive use of a plan while it runs, so a topic can have several.
package final class PlanPool: Sendable {
    /// It is safe to send, because a call takes the entry out of the pool while it uses the plan.
    private struct Entry: @unchecked Sendable {
        let topic: Uuid
        let plan: AnyObject
        let byteCount: Int
        let lastUse: Instant = .now()
    }

    /// The cached plans, from the least to the most recently used.
    private let entries: Lock<[Entry]> = Lock([])
    private let account: ServiceAccount
    private let ledger: MemoryLedger

    private static let maxCount: Int = 64
    /// An idle plan is dropped after this time, since compiling it again takes only a millisecond.
    private static let maxIdleMs: Int64 = 2000

    package init(_ account: ServiceAccount, _ ledger: MemoryLedger) {
        self.account = account
        self.ledger = ledger
    }

    /// Takes the topic's newest plan that `fits`, which runs under a lock.
    package func take<Plan: AnyObject>(of topic: Uuid, where fits: (Plan) -> Bool) -> Plan? {
        let taken: Entry? = entries.withLock { entries in
            entries.lastIndex { $0.topic == topic && ($0.plan as? Plan).map(fits) == true }
                .map { entries.remove(at: $0) }
        }
        account.enter(-(taken?.byteCount ?? 0))
        return taken?.plan as? Plan
    }

    /// Keeps a plan that its caller no longer uses, and drops the oldest ones for which there is no room.
    package func keep(_ plan: AnyObject, of topic: Uuid, byteCount: Int) {
        let limit: Int = ledger.ceiling / 16
        guard byteCount <= limit else { return }
        let entry: Entry = Entry(topic: topic, plan: plan, byteCount: byteCount)
        account.enter(byteCount)
        entries.withLock { entries in
            assert(!entries.contains { $0.plan === entry.plan }, "two calls could take one plan")
            entries.append(entry)
        }
        drop { $0.count > Self.maxCount || $0.reduce(0) { $0 + $1.byteCount } > limit }
    }

    /// Drops the plans that nobody asks for any more.
    package func tidy(now: Instant) {
        drop { now.milliseconds(since: $0[0].lastUse) > Self.maxIdleMs }
    }

    private func drop(while isDue: ([Entry]) -> Bool) {
        while let oldest = entries.withLock({ $0.isEmpty || !isDue($0) ? nil : $0.removeFirst() }) {
            account.enter(-oldest.byteCount)
        }
    }
}
