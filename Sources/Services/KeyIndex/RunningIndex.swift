import ClusterBroker
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import Scheduling
import SchemaService
import ServiceMessages
import ServiceToolkit
import Syscalls

/// The threads of the service, and the lookups that wait for the indexer's next round.
///
/// One thread writes the index, round after round. Lookups that may block run on other threads. A lookup that finds the
/// index behind the log waits for a round, which visits the lookup's topic first, and then tries again.
final class RunningIndex: Sendable {
    private struct Waiter {
        let topic: String
        let deadline: Instant
        let resume: @Sendable (()) -> Void
    }

    private struct State {
        /// The lookups that wait for the next round, and for the end of the one under way.
        var waiting: [Waiter] = []
        var served: [Waiter] = []
        /// The size of all requests that are not answered yet.
        var byteCount: Int = 0
        var isRoundQueued: Bool = false
        var wantsPass: Bool = false
    }

    private let context: IndexContext
    /// Only the writer's thread takes this lock, so it never waits for it.
    private let indexer: Lock<Indexer>
    private let writer: ServiceRunner
    private let readers: ServiceRunner
    private let markers: MarkerWait
    private let state: Lock<State> = Lock(State())

    /// This bounds the memory of lookups that pile up while an index is built.
    private static let maxBytes: Int = 8 << 20
    /// How many retries of a lookup start a round at once.
    ///
    /// Later retries wait for the next regular round, because the tier or the registry is slow.
    private static let eagerTries: Int = 3

    init(_ context: IndexContext, on broker: BrokerCore, _ execution: Execution) {
        self.context = context
        indexer = Lock(Indexer(context))
        writer = ServiceRunner(
            on: broker, queue: WorkQueue(name: "strom-index", .serial, execution: execution))
        readers = ServiceRunner(
            on: broker,
            queue: WorkQueue(name: "strom-lookup", .background(threads: 4), execution: execution))
        markers = MarkerWait(readers)
    }

    /// Makes the indexer begin a pass soon, and lets overdue lookups answer, since a round can be slow.
    func wake() {
        let now: Instant = readers.now
        let overdue: [Waiter] = state.withLock { state in
            let overdue: [Waiter] = (state.served + state.waiting).filter { $0.deadline <= now }
            state.served.removeAll { $0.deadline <= now }
            state.waiting.removeAll { $0.deadline <= now }
            state.wantsPass = true
            return overdue
        }
        for waiter in overdue { waiter.resume(()) }
        queueRound()
    }

    private func queueRound() {
        let wasQueued = state.withLock { state in
            defer { state.isRoundQueued = true }
            return state.isRoundQueued
        }
        if !wasQueued { writer.run { [weak self] in self?.runRound() } }
    }

    private func runRound() {
        let due = state.withLock { state -> State in
            let before = state
            state.served = exchange(&state.waiting, with: [])
            state.isRoundQueued = false
            state.wantsPass = false
            return before
        }
        let awaited = Set(due.waiting.map { $0.topic })
        let hasMore = indexer.withLock { indexer in
            if due.wantsPass { indexer.requestPass() }
            return indexer.round(
                for: awaited, lookupWaits: { state.withLock { !$0.waiting.isEmpty } },
                on: writer.broker
            ) { [weak self] in self?.wake() }
        }
        for waiter in state.withLock({ exchange(&$0.served, with: []) }) { waiter.resume(()) }
        if hasMore { queueRound() }
    }

    func answer(
        _ request: LookUpKeysRequest, _ done: @escaping @Sendable (LookUpKeysResponse) -> Void
    ) {
        // The numbers estimate what the request, each partition and each key take in memory.
        let texts =
            request.moreTerms.reduce(request.term.count) { $0 + 48 + $1.term.count }
            + request.from.count + request.field.utf8.count
        let size = request.keys.reduce(1024 + texts + 64 * request.partitions.count) {
            (sum: Int, key) in
            key.spellings.reduce(sum + 64 + key.key.count + key.identity.count) {
                $0 + 48 + $1.key.count
            }
        }
        let hasRoom = state.withLock { state in
            guard state.byteCount < Self.maxBytes else { return false }
            state.byteCount += size
            return true
        }
        guard hasRoom else {
            let refusal: LookUpKeysResponse = .init(
                errorCode: ErrorCode.requestTimedOut.rawValue, errorMessage: "too many lookups wait"
            )
            return done(refusal)
        }
        let time = readers.next(request.waitMs)
        readers.start { [self] in
            let response = try await lookUp(request, during: time)
            state.withLock { $0.byteCount -= size }
            done(response)
        }
    }

    private func lookUp(_ request: LookUpKeysRequest, during time: Range<Instant>) async throws
        -> LookUpKeysResponse
    {
        var lookup = Lookup(request)
        do {
            if !lookup.hasMarkers { try await markers.wait(for: request, during: time) }
        } catch let late as MarkerWait.Late {
            return lookup.refusal(.requestTimedOut, late.reason)
        }
        lookup.hasMarkers = true
        var tries = 0
        while true {
            let isLast = time.upperBound <= readers.now
            let response = lookup.attempt(context, on: readers.broker, mayBlock: true, last: isLast)
            if let response { return response }
            if lookup.needsRegistry, let registry = readers.broker.service(RegistryService.self) {
                let schemas = try await readers.result { registry.schemas(on: readers.broker, $0) }
                lookup.revision = schemas.map { _ in registry.revision }
                continue
            }
            tries += 1
            try await readers.result { (resume: @escaping @Sendable (()) -> Void) in
                let waiter: Waiter = Waiter(
                    topic: request.topic, deadline: time.upperBound, resume: resume)
                state.withLock { $0.waiting.append(waiter) }
                if tries <= Self.eagerTries { queueRound() }
            }
        }
    }

    /// Calls `done` with the acknowledged writes that `find` gets, or with the reason why they are not known.
    func findWrites(
        _ done: @escaping @Sendable ([Int32: WrittenRecords], String?) -> Void,
        by find:
            @escaping @Sendable (MarkerWait, Range<Instant>) async throws -> [Int32: WrittenRecords]
    ) {
        let time: Range<Instant> = readers.next(IndexService.writesMs)
        readers.start { [markers] in
            do { done(try await find(markers, time), nil) } catch let late as MarkerWait.Late {
                done([:], late.reason)
            }
        }
    }

    /// Ends the threads, but waits only as long as a service may for a disk that hangs.
    func stop() {
        readers.stop(waitingMs: 500)
        writer.stop(waitingMs: 1000)
    }

    func cancelTasks() { readers.cancelTasks() }
}
