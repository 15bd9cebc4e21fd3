import ClusterBroker
import Scheduling
import Security
import ServiceToolkit
import Syscalls

/// The thread pools of the API, one for each ``Endpoint/WorkerPool`` and one for streams.
///
/// Threads start when there is work, and have a lower priority than the event loops. Each pool accepts a limited number
/// of calls, so a flood of one kind leaves room for the others.
final class ApiWorkers: Sendable {
    private struct State {
        /// The calls of each pool that run or wait.
        var calls: [SharedBudget]
        var scans: ScanTurns<@Sendable () -> Void> = ScanTurns()
        var isStopping: Bool = false
    }

    /// The threads of each pool, in the order of the pools.
    private let queues: [WorkQueue] = [
        queue("strom-api", threads: 16), queue("strom-scan", threads: 16),
        queue("strom-produce", threads: 16), queue("strom-keys", threads: 16),
        queue("strom-rows", threads: 16),
    ]
    /// The pool for streams, which has a thread for each.
    let streams: WorkQueue
    private let polls: LongPolls = LongPolls()
    /// The streams of each principal.
    private let followers: Lock<SharedBudget>
    private let state: Monitor<State>

    /// Creates pools in which the streams and one pool together cannot take all `slots` that the listener gives the
    /// API.
    init(slots: Int) {
        let maxStreams: Int = min(64, slots / 3)
        followers = Lock(SharedBudget(limit: maxStreams, share: 0.5))
        state = Monitor(
            State(calls: Endpoint.WorkerPool.allCases.map { _ in SharedBudget(limit: slots / 2) }))
        streams = Self.queue("strom-follow", threads: maxStreams)
    }

    private static func queue(_ name: String, threads: Int) -> WorkQueue {
        WorkQueue(name: name, .background(threads: threads), execution: .threads)
    }

    var isStopping: Bool { state.withLock { $0.isStopping } }

    /// Starts a call, or lets it wait; one user gets only a share of a pool.
    func start(
        in pool: Endpoint.WorkerPool, for user: String, _ work: @escaping @Sendable () -> Void
    )
        throws(ApiError)
    {
        let hasSlot = state.withLock { state in
            !state.isStopping && state.calls[pool.rawValue].take(for: user)
        }
        guard hasSlot else {
            throw isStopping
                ? .stopping : ApiError(503, "too many such calls wait", advice: "Try again.")
        }
        let call: @Sendable () -> Void = { [self] in
            work()
            state.withLock {
                $0.calls[pool.rawValue].giveBack(of: user)
                if pool == .scans { $0.scans.end(of: user) }
            }
            state.wakeAll()
            if pool == .scans { startScan() }
        }
        guard pool == .scans else { return queues[pool.rawValue].add(call) }
        state.withLock { $0.scans.add(call, of: user) }
        startScan()
    }

    private func startScan() {
        if let scan = state.withLock({ $0.scans.next() }) {
            queues[Endpoint.WorkerPool.scans.rawValue].add(scan)
        }
    }

    /// Goes on with a call of a pool after its long poll; the listener's limit on those bounds how many can wait here.
    func resume(
        _ poll: LongPoll, of request: RouteRequest, in pool: Endpoint.WorkerPool,
        _ work: @escaping @Sendable () -> Void
    ) {
        polls.watch(poll, unless: request.hasLeft) { [self] in
            if isStopping { work() } else { queues[pool.rawValue].add(work) }
        }
    }

    /// Counts a new stream, or throws 429.
    ///
    /// A principal must have fewer streams than are free, so it gets at most about half and cannot lock others out.
    func beginStream(of principal: Principal) throws(ApiError) {
        guard !followers.withLock({ $0.take(for: "\(principal)") }) else { return }
        throw ApiError(
            429, "too many clients follow topics at this broker",
            advice: "Close a live view, or read pages with a cursor.")
    }

    func endStream(of principal: Principal) {
        followers.withLock { $0.giveBack(of: "\(principal)") }
    }

    /// Stops the pools, after giving running calls two seconds to answer with what they have done.
    func stop() {
        state.withLock { $0.isStopping = true }
        polls.stop()
        let _: Void? = state.wait(milliseconds: 2000) {
            $0.calls.allSatisfy { $0.total == 0 } ? () : nil
        }
        for queue in queues + [streams] { queue.stop(waitingMs: 250) }
    }
}
