import ClusterBroker
package import ClusterReplication
package import Syscalls

/// Lets the tasks of a ``ServiceRunner`` wait for replicas without polling.
///
/// A task enters itself, watches its replicas, and only then looks at its condition once more. So a change is either seen
/// by that look, or wakes the task. A wake-up is only a reason to look again, and one too many does no harm.
package final class ReplicaWaits: Sendable {
    fileprivate struct Waiter {
        let objects: [ObjectIdentifier]
        let resume: @Sendable (()) -> Void
    }

    fileprivate struct Table {
        var waiters: [Int: Waiter] = [:]
        /// The end of each wait, which is kept apart so that a search copies no waiter.
        var ends: [Int: Instant] = [:]
        /// The numbers of the waiters that each object wakes.
        var numbers: [ObjectIdentifier: [Int]] = [:]
        var lastNumber: Int = 0

        mutating func add(_ waiter: Waiter, until end: Instant) -> Int {
            lastNumber += 1
            waiters[lastNumber] = waiter
            ends[lastNumber] = end
            for object in waiter.objects { numbers[object, default: []].append(lastNumber) }
            return lastNumber
        }

        mutating func remove(_ number: Int) -> Waiter? {
            guard let waiter = waiters.removeValue(forKey: number) else { return nil }
            ends[number] = nil
            for object in waiter.objects {
                numbers[object]?.removeAll { $0 == number }
                if numbers[object]?.isEmpty == true { numbers[object] = nil }
            }
            return waiter
        }
    }

    /// The runner whose tasks wait.
    package let runner: ServiceRunner
    private let table: Lock<Table>
    private let listener: ReplicaListener

    /// A wait of at most this time ends by the broker's timer, and a longer one by ``endOverdue()``.
    private static let maxTimedMs: Int64 = 500

    package init(_ runner: ServiceRunner) {
        let table: Lock<Table> = Lock(Table())
        self.runner = runner
        self.table = table
        listener = ReplicaListener { replica in
            table.resume { $0.numbers[ObjectIdentifier(replica)] ?? [] }
        }
    }

    /// Waits until a condition holds, or until `end`.
    ///
    /// It looks at the condition when one of the replicas has changed, and after ``wake(_:)`` with `object`.
    package func wait(
        for replicas: [Replica], or object: ObjectIdentifier? = nil, before end: Instant,
        until condition: () -> Bool
    ) async throws {
        while !condition(), runner.now < end {
            let objects: [ObjectIdentifier] =
                replicas.map { ObjectIdentifier($0) } + (object.map { [$0] } ?? [])
            try await runner.result { (resume: @escaping @Sendable (()) -> Void) in
                let waiter: Waiter = Waiter(objects: objects, resume: resume)
                let number: Int = table.withLock { $0.add(waiter, until: end) }
                for replica in replicas { replica.watch(tell: listener) }
                if condition() {
                    table.resume { _ in [number] }
                } else if end <= runner.next(Self.maxTimedMs).upperBound {
                    remind(number, at: end, on: runner.broker)
                }
            }
        }
    }

    /// Sets the broker's timer, which reaches only a few milliseconds ahead, until a wait is over.
    private func remind(_ number: Int, at end: Instant, on broker: BrokerCore) {
        let now: Instant = runner.now
        guard now < end else { return table.resume { _ in [number] } }
        broker.later(withinMs: 1 + end.milliseconds(since: now)) { [weak self, weak broker] in
            guard let self, let broker, table.withLock({ $0.waiters[number] != nil }) else {
                return
            }
            remind(number, at: end, on: broker)
        }
    }

    /// Has the tasks that wait for these objects look at their conditions; any thread may call it.
    package func wake(_ objects: [ObjectIdentifier]) {
        table.resume { table in objects.flatMap { table.numbers[$0] ?? [] } }
    }

    /// Ends the long waits whose time is up; the service calls it in each round of periodic tasks.
    package func endOverdue() {
        let now: Instant = runner.now
        table.resume { $0.ends.compactMap { $1 <= now ? $0 : nil } }
    }
}

extension Lock<ReplicaWaits.Table> {
    /// Removes the chosen waiters, and resumes them in the order of their arrival.
    fileprivate func resume(_ choose: (ReplicaWaits.Table) -> [Int]) {
        let chosen: [ReplicaWaits.Waiter] = withLock { table in
            choose(table).sorted().compactMap { table.remove($0) }
        }
        for waiter in chosen { waiter.resume(()) }
    }
}
