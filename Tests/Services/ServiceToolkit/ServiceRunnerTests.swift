import ClusterBroker
import Scheduling
import ServiceToolkit
import StorageSimulation
import Syscalls
import Testing

@testable import ClusterFixtures

@Suite struct ServiceRunnerTests {
    private typealias Callback = @Sendable (Int) -> Void

    @Test func `a task goes on in a step, never in its callback`() throws {
        let test = try SteppedRunner()
        let callback = Lock<Callback?>(nil)
        test.runner.start { [runner = test.runner, events = test.events] in
            let value: Int = try await runner.result { done in callback.withLock { $0 = done } }
            events.note("got \(value)")
        }
        #expect(test.settle().isEmpty)
        callback.withLock { $0 }?(7)
        #expect(test.events.withLock { $0 }.isEmpty)
        #expect(test.settle() == ["got 7"])
    }

    @Test func `tasks that yield take turns`() throws {
        let test = try SteppedRunner()
        for name in ["a", "b"] {
            test.runner.start { [runner = test.runner, events = test.events] in
                for step in 1...2 {
                    events.note("\(name)\(step)")
                    try await runner.yield()
                }
            }
        }
        #expect(test.settle() == ["a1", "b1", "a2", "b2"])
    }

    @Test func `a stop unwinds a waiting task, and nothing runs after it`() throws {
        let test = try SteppedRunner()
        let callback = Lock<Callback?>(nil)
        test.runner.startHere { [runner = test.runner, events = test.events] in
            defer { events.note("unwound") }
            let _: Int = try await runner.result { done in callback.withLock { $0 = done } }
            events.note("resumed")
        }
        test.runner.start { [events = test.events] in events.note("queued before") }
        test.runner.stop()
        #expect(test.events.withLock { $0 } == ["unwound"])
        callback.withLock { $0 }?(7)
        test.runner.startHere { [events = test.events] in events.note("started after") }
        #expect(test.settle() == ["unwound"])
    }

    @Test func `a waiting task neither keeps a crashed broker nor runs without it`() throws {
        let test = try SteppedRunner()
        weak let crashed = test.world.broker.core
        test.runner.startHere { [runner = test.runner, events = test.events] in
            try await runner.yield()
            events.note("resumed")
        }
        try test.world.crash(.kill)
        #expect(crashed == nil)
        #expect(test.settle().isEmpty)
        test.runner.cancelTasks()
    }

    @Test(arguments: [(false, Int64(1000)), (true, 0)])
    func `a permanent error is not retried, nor a transient one when the time is up`(
        isRetriable: Bool, milliseconds: Int64
    ) throws {
        let test = try SteppedRunner()
        test.runner.start { [runner = test.runner, events = test.events] in
            try await runner.retrying(during: runner.next(milliseconds)) {
                events.note("attempt")
                throw ReadError("broken", isRetriable: isRetriable)
            } orElse: { (cause: String) in
                events.note(cause)
            }
        }
        #expect(test.settle() == ["attempt", "broken"])
    }

    @Test func `tasks on real threads lose no wake-up`() throws {
        let world = try BrokerWorld()
        let runner = ServiceRunner(
            on: world.broker.core,
            queue: WorkQueue(name: "test", .background(threads: 4), execution: .threads))
        let permits = Semaphore(permits: 2)
        let finished = Monitor(0)
        for _ in 0..<8 {
            runner.start {
                for _ in 0..<200 { try await permits.withPermit { try await runner.yield() } }
                finished.withLock { $0 += 1 }
                finished.wakeAll()
            }
        }
        let count: Int? = finished.wait(milliseconds: 60_000) { $0 == 8 ? $0 : nil }
        withExtendedLifetime(world) { runner.stop() }
        #expect(count == 8)
    }
}
