import ClusterBroker
import Scheduling
import ServiceToolkit
import Syscalls

@testable import ClusterFixtures

/// A runner whose steps the test takes, on a broker without threads.
struct SteppedRunner {
    let world: BrokerWorld
    let runner: ServiceRunner
    /// What the tasks have done, in order.
    let events = Lock<[String]>([])
    private let steps = Lock<[@Sendable () -> Void]>([])

    init(clock: @escaping @Sendable () -> Instant = { .now() }) throws {
        world = try BrokerWorld({ _ in }, equip: { $0.clock = clock })
        let execution = Execution.deferred { [steps] step in steps.withLock { $0.append(step) } }
        runner = ServiceRunner(
            on: world.broker.core,
            queue: WorkQueue(name: "test", .background(threads: 1), execution: execution))
    }

    /// Takes steps until none is left, and returns the events since the last call.
    @discardableResult
    func settle() -> [String] {
        while let step = steps.withLock({ $0.isEmpty ? nil : $0.removeFirst() }) { step() }
        return events.withLock { events in
            defer { events = [] }
            return events
        }
    }
}

extension Lock<[String]> {
    func note(_ event: String) { withLock { $0.append(event) } }
}
