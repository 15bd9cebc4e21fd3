package import ClusterBroker
internal import ClusterPeers
package import Syscalls

/// The clock, the timers and the waiting steps of the services of a single broker, all in a test's hands.
package final class ServiceStage: Sendable {
    private let milliseconds = Lock<Int64>(0)
    private let timers = Lock<[@Sendable () -> Void]>([])
    private let steps = Lock<[@Sendable () -> Void]>([])

    package init() {}

    package var now: Instant { Instant(nanoseconds: milliseconds.withLock { $0 } * 1_000_000) }

    /// Connects a broker that is about to start.
    package func equip(_ environment: inout BrokerEnvironment) {
        environment.clock = { self.now }
        environment.serviceWork = { step in self.steps.withLock { $0.append(step) } }
        environment.network = { [network = environment.network] name, timer in
            self.timers.withLock { $0.append(timer) }
            return network(name, timer)
        }
    }

    /// Moves the clock, and runs the periodic tasks and the timers.
    package func tick(_ count: Int64, on broker: LocalBroker, wallTime: Timestamp) {
        milliseconds.withLock { $0 += count }
        broker.scheduler.tick(now: now, wallTime: wallTime)
        callTimers()
    }

    /// Runs the next step; it returns false if there is none, even after `settle` and the timers have run.
    package func takeStep(orElse settle: () -> Void) -> Bool {
        if steps.withLock({ $0.isEmpty }) {
            settle()
            callTimers()
            guard steps.withLock({ !$0.isEmpty }) else { return false }
        }
        steps.withLock { $0.removeFirst() }()
        return true
    }

    /// Forgets the steps and the timers of a broker that has crashed.
    package func clear() {
        steps.withLock { $0 = [] }
        timers.withLock { $0 = [] }
    }

    private func callTimers() {
        milliseconds.withLock { $0 += 1 }
        for timer in timers.withLock({ $0 }) { timer() }
    }
}
