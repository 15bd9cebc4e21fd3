import Configuration
import Bytes
import ClusterBroker
import LogEngine
import Scheduling
import Syscalls
import Telemetry

/// The lake's threads, and the ways back to them from timers and other brokers.
///
/// Work is done in steps. A step may wait for a disk or the store, but never for another step or another broker. The
/// broker is kept only during a step.
final class LakeWork: Sendable {
    typealias Step = @Sendable () -> Void

    unowned let broker: BrokerCore
    let log: Log
    let memory: ServiceAccount
    /// The data directory that has the spools.
    let disk: any Disk
    private let queue: WorkQueue
    private let generator: Lock<any RandomNumberGenerator & Sendable>
    /// How many steps wait or run, and since when none has ended.
    private let progress: Lock<(steps: Int, since: Instant?)> = Lock((0, nil))

    private static let longestStepMs: Int64 = 120_000

    init(on broker: BrokerCore, _ context: ServiceContext, _ memory: ServiceAccount) {
        self.broker = broker
        self.memory = memory
        (log, disk) = (context.log, context.files.disk)
        generator = Lock(context.random)
        queue = WorkQueue(
            name: "strom-lake", .background(threads: context.configuration.lake.threads),
            execution: context.execution)
    }

    var now: Instant { broker.clock() }

    /// Whether steps have waited for long without one that has ended, counted from the first call that saw them.
    var isStuck: Bool {
        let now = now
        return progress.withLock { progress in
            guard progress.steps > 0 else { return false }
            let since = progress.since ?? now
            progress.since = since
            return now.milliseconds(since: since) >= Self.longestStepMs
        }
    }

    /// An id that no other table, file or spool has.
    func newID() -> Uuid { generator.withLock { Uuid.random(using: &$0) } }

    func newSpool() -> Spool { Spool(on: disk, name: "lake-\(newID().hyphenated).tmp") }

    /// Makes a callback for any thread, which goes on with `step` on the queue.
    func continuing<Value: Sendable>(_ step: @escaping @Sendable (Value) -> Void)
        -> @Sendable (Value) -> Void
    {
        { [weak broker, queue, progress] value in
            progress.withLock { $0.steps += 1 }
            queue.add { [weak broker] in
                defer { progress.withLock { $0 = ($0.steps - 1, nil) } }
                guard let broker, !broker.isStopping else { return }
                withExtendedLifetime(broker) { step(value) }
            }
        }
    }

    func run(_ step: @escaping Step) { continuing { (_: Void) in step() }(()) }

    /// Runs a step after an eighth of the time since `start`, and at the latest after 20 ms.
    func retry(since start: Instant, _ step: @escaping Step) {
        let resume = continuing { (_: Void) in step() }
        broker.later(withinMs: 1 + now.milliseconds(since: start) / 8) { resume(()) }
    }

    /// Looks again and again until a condition holds, or the time is up; `done` hears which.
    func wait(
        until condition: @escaping @Sendable () -> Bool, during time: Range<Instant>,
        _ done: @escaping @Sendable (Bool) -> Void
    ) {
        guard !condition() else { return done(true) }
        guard now < time.upperBound else { return done(false) }
        retry(since: time.lowerBound) { [self] in wait(until: condition, during: time, done) }
    }

    /// Makes a callback that passes one value on to `done`: its own, or `fallback` if the queue is too slow for it.
    func answer<Value: Sendable>(
        within milliseconds: Int64, orElse fallback: Value,
        _ done: @escaping @Sendable (Value) -> Void
    ) -> @Sendable (Value) -> Void {
        let (pending, end) = (
            Lock<(@Sendable (Value) -> Void)?>(done), next(milliseconds).upperBound
        )
        let give: @Sendable (Value) -> Void = { value in pending.withLock { $0.take() }?(value) }
        @Sendable func watch(on broker: BrokerCore) {
            guard pending.withLock({ $0 != nil }) else { return }
            guard broker.clock() < end else { return give(fallback) }
            broker.later(withinMs: milliseconds) { [weak broker] in
                if let broker { watch(on: broker) }
            }
        }
        watch(on: broker)
        return give
    }

    /// The time from now on, for so many milliseconds.
    func next(_ milliseconds: Int64) -> Range<Instant> {
        let start = now
        return start..<start.advanced(byMilliseconds: max(milliseconds, 0))
    }

    /// Ends the threads; what they were at is done again by the next round.
    func stop() { queue.stop(waitingMs: 400) }
}

/// The memory of one piece of work in the lake's account; it leaves the account with its owner.
///
/// Only one thread uses it at a time.
final class HeldMemory: @unchecked Sendable {
    private let account: ServiceAccount

    init(in account: ServiceAccount) { self.account = account }

    deinit { account.enter(-byteCount) }

    var byteCount = 0 {
        didSet { account.enter(byteCount - oldValue) }
    }
}
