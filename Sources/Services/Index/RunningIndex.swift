import ClusterBroker
import KafkaMessages
import KafkaProtocol
import KeyStores
import Scheduling
import Syscalls

/// The threads of the service, and the look-ups that wait for the indexer's next round.
final class RunningIndex: Sendable {
    private struct Waiting {
        var lookup: Lookup
        let deadline: Instant
        let done: @Sendable (LookUpKeysResponse) -> Void
        var tries: Int = 0
    }

    private struct State {
        var waiting: [Waiting] = []
        /// Of all requests that are not answered yet.
        var byteCount: Int = 0
        var isRoundQueued: Bool = false
        var wantsPass: Bool = false
    }

    let work: IndexWork
    private let indexer: Indexer
    private let writer: WorkQueue
    private let readers: WorkQueue
    private let state: Lock<State> = Lock(State())

    private static let mostBytes: Int = 8 << 20
    /// After so many tries a look-up starts no round, but waits for one: the tier or the registry takes its time.
    private static let eagerTries: Int = 3

    init(_ work: IndexWork, _ execution: Execution) {
        (self.work, indexer) = (work, Indexer(work))
        writer = WorkQueue(name: "strom-index", .serial, execution: execution)
        readers = WorkQueue(name: "strom-lookup", .background(threads: 4), execution: execution)
    }

    /// Has the indexer visit every topic soon.
    func wake(on broker: BrokerCore) {
        state.withLock { $0.wantsPass = true }
        queueRound(on: broker)
    }

    private func queueRound(on broker: BrokerCore) {
        let wasQueued = state.withLock { state in
            defer { state.isRoundQueued = true }
            return state.isRoundQueued
        }
        guard !wasQueued else { return }
        writer.add { [weak self, weak broker] in if let broker { self?.round(on: broker) } }
    }

    private func round(on broker: BrokerCore) {
        let due = state.withLock { state -> State in
            let before = state
            (state.waiting, state.isRoundQueued, state.wantsPass) = ([], false, false)
            return before
        }
        if due.wantsPass { indexer.requestPass() }
        let awaited = Set(due.waiting.map { $0.lookup.request.topic })
        let hasMore = indexer.round(for: awaited, on: broker) { [weak self, weak broker] in
            if let broker { self?.wake(on: broker) }
        }
        for waiting in due.waiting { attempt(waiting, on: broker) }
        if hasMore { queueRound(on: broker) }
    }

    func answer(
        _ request: LookUpKeysRequest, on broker: BrokerCore,
        _ done: @escaping @Sendable (LookUpKeysResponse) -> Void
    ) {
        let texts = request.term.count + request.from.count + request.field.utf8.count
        let size = request.keys.reduce(1024 + texts + 64 * request.partitions.count) {
            $0 + 48 + $1.key.count
        }
        let hasRoom = state.withLock { state in
            guard state.byteCount < Self.mostBytes else { return false }
            state.byteCount += size
            return true
        }
        guard hasRoom else {
            var refusal = LookUpKeysResponse()
            (refusal.errorCode, refusal.errorMessage) = (
                ErrorCode.requestTimedOut.rawValue, "too many look-ups wait"
            )
            return done(refusal)
        }
        let deadline = broker.clock().advanced(byMilliseconds: request.waitMs)
        let waiting = Waiting(lookup: Lookup(request), deadline: deadline) { [weak self] response in
            self?.state.withLock { $0.byteCount -= size }
            done(response)
        }
        attempt(waiting, on: broker)
    }

    private func attempt(_ waiting: Waiting, on broker: BrokerCore) {
        readers.add { [self, weak broker] in
            guard let broker else { return }
            var waiting = waiting
            let isLast = waiting.deadline <= broker.clock()
            if let response = waiting.lookup.attempt(work, on: broker, mayBlock: true, last: isLast)
            {
                return waiting.done(response)
            }
            waiting.tries += 1
            state.withLock { [waiting] in $0.waiting.append(waiting) }
            if waiting.tries <= Self.eagerTries { queueRound(on: broker) }
        }
    }

    /// What a failed sync loses is read again at the next start.
    func stop() {
        readers.stop(waitingMs: 500)
        writer.stop(waitingMs: 1000)
        try? work.store.view.store?.sync()
        work.store.close()
    }
}
