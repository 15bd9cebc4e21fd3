package import ClusterBroker
package import Scheduling
package import Syscalls

/// Runs the work of a service as async functions, on a queue that a simulation can drive (decision 22).
///
/// A task runs in steps, from one `await` to the next. A step may block on a disk or a store, but never on another step
/// or another broker. The runner keeps the broker alive during a step and only then, and begins no step after a stop.
///
/// A task follows three rules:
/// - It waits only through the methods of a runner, of ``ReplicaWaits`` or of a ``Semaphore``.
/// - It lets ``ServiceStopped`` pass, and handles every other error.
/// - It keeps ``broker`` in no variable across an `await`.
package final class ServiceRunner: Sendable {
    /// The function that a task runs.
    package typealias Body = @Sendable () async throws -> Void

    private struct State {
        var tasks: [Int: ServiceTask] = [:]
        var lastID = 0
        var isStopped = false
        /// How many steps are queued or running, and since when none has ended.
        var steps = 0
        var stalledSince: Instant?
        var runningSteps = 0
    }

    /// The steps that end a task run when the broker may be gone, so the runner keeps this itself.
    let jobs: TableJobs
    private weak let owner: BrokerCore?
    private let clock: @Sendable () -> Instant
    private let queue: WorkQueue
    private let stopsEarly: Bool
    private let state = Lock(State())

    /// Creates a runner, which starts no thread before it has work.
    ///
    /// With `stopsEarly` it begins no step once the broker is stopping, even if the broker still serves requests.
    package init(on broker: BrokerCore, queue: WorkQueue, stopsEarly: Bool = false) {
        owner = broker
        jobs = broker.jobs
        clock = broker.clock
        self.queue = queue
        self.stopsEarly = stopsEarly
    }

    /// The broker; only a step, or a caller that holds the broker, may ask for it.
    package var broker: BrokerCore {
        guard let owner else { preconditionFailure("a service uses a broker that is gone") }
        return owner
    }

    /// The broker's time, which can be read even when the broker is gone.
    package var now: Instant { clock() }

    /// Returns the time span that begins now and lasts so many milliseconds.
    package func next(_ milliseconds: Int64) -> Range<Instant> {
        let start = now
        return start..<start.advanced(byMilliseconds: max(milliseconds, 0))
    }

    /// Stops the program unless the queue is running a step; code that has no lock of its own calls it.
    ///
    /// A simulation has one thread, so there it finds every call from outside. A process misses one that overlaps a step.
    package func preconditionOnQueue() {
        precondition(
            state.withLock { $0.runningSteps > 0 }, "a service's state is used outside its queue")
    }

    // MARK: Starting and stopping

    /// Queues work that needs only one step.
    package func run(_ step: @escaping @Sendable () -> Void) {
        let isStopped = state.withLock { state in
            if !state.isStopped { state.steps += 1 }
            return state.isStopped
        }
        guard !isStopped else { return }
        queue.add { [self] in
            state.withLock { $0.runningSteps += 1 }
            defer {
                state.withLock { state in
                    state.runningSteps -= 1
                    state.steps -= 1
                    state.stalledSince = nil
                }
            }
            guard let owner, !(stopsEarly && owner.isStopping), !state.withLock({ $0.isStopped })
            else { return }
            withExtendedLifetime(owner, step)
        }
    }

    /// Starts a task on the queue; a trap in any of its steps counts against the `job`.
    package func start(as job: TableJob? = nil, _ body: @escaping Body) {
        run { [self] in startHere(as: job, body) }
    }

    /// Starts a task whose first step runs at once on the calling thread, so that step must not block.
    package func startHere(as job: TableJob? = nil, _ body: @escaping Body) {
        guard let owner else { return }
        let task = state.withLock { state -> ServiceTask? in
            guard !state.isStopped else { return nil }
            state.lastID += 1
            let task = ServiceTask(id: state.lastID, as: job, of: self)
            state.tasks[task.id] = task
            return task
        }
        withExtendedLifetime(owner) { task?.begin(body) }
    }

    func remove(_ task: ServiceTask) { state.withLock { $0.tasks[task.id] = nil } }

    /// Ends all tasks, and waits for the steps that run, at most `waitingMs`.
    package func stop(waitingMs: Int64? = nil) {
        cancelTasks()
        queue.stop(waitingMs: waitingMs)
    }

    /// Ends all tasks without waiting, so that they release their files and memory.
    ///
    /// Swift never frees a task that waits. So a service calls this in its `deinit`: a simulated crash calls no `stop`.
    package func cancelTasks() {
        let tasks = state.withLock { state in
            state.isStopped = true
            return state.tasks
        }
        for task in tasks.values.sorted(by: { $0.id < $1.id }) { task.cancel() }
    }

    /// Whether steps have been queued for so long without one ending, counted from the first call that saw them.
    package func isStalled(forMs milliseconds: Int64) -> Bool {
        let now = now
        return state.withLock { state in
            guard state.steps > 0 else { return false }
            let since = state.stalledSince ?? now
            state.stalledSince = since
            return now.milliseconds(since: since) >= milliseconds
        }
    }

    // MARK: Waiting

    /// Calls a function that takes a callback, and returns the callback's value in a new step.
    ///
    /// The callback may be called on any thread, at most once, and not at all if `request` throws.
    package func result<Value: Sendable>(
        of request: (@escaping @Sendable (Value) -> Void) throws -> Void
    ) async throws -> Value {
        try await ServiceTask.suspend(request)
    }

    /// Ends the step, so that other tasks can run.
    package func yield() async throws { try await result { resume in resume(()) } }

    /// Pauses for an eighth of the time since `start`, and at most 20 ms.
    ///
    /// So polling notices a commit that takes a millisecond quickly, and costs little in a failover that takes seconds.
    package func backOff(since start: Instant) async throws {
        try await result { (resume: @escaping @Sendable (()) -> Void) in
            broker.later(withinMs: 1 + now.milliseconds(since: start) / 8) { resume(()) }
        }
    }

    /// Polls until a condition holds, and returns false if the time is up first.
    @discardableResult
    package func wait(during time: Range<Instant>, until condition: () -> Bool) async throws -> Bool
    {
        while !condition() {
            guard now < time.upperBound else { return false }
            try await backOff(since: time.lowerBound)
        }
        return true
    }

    /// Pauses until an instant; it returns in the same step if that has passed.
    package func sleep(until end: Instant) async throws {
        let start = now
        while now < end { try await backOff(since: start) }
    }

    /// Repeats an attempt after each transient error until the time is up; `orElse` converts the last error's cause.
    package func retrying<Value, Cause: Sendable>(
        during time: Range<Instant>, _ attempt: () async throws -> Value, orElse: (Cause) -> Value
    ) async throws -> Value {
        while true {
            do {
                return try await attempt()
            } catch let error as ServiceError<Cause> {
                guard error.isRetriable, now < time.upperBound else { return orElse(error.cause) }
            }
            try await backOff(since: time.lowerBound)
        }
    }
}
