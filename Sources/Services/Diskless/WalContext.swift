import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol
import LogTier
import ObjectStorage
import Scheduling
import ServiceToolkit
import Syscalls
import Telemetry

/// What the parts of the service share: their serial queue, and the threads that wait for the store.
///
/// All decisions run on the serial queue, so the parts need no locks.
final class WalContext: Sendable {
    typealias Outcome<Value> = Result<Value, ObjectStoreError>

    let runner: ServiceRunner
    let folder: WalFolder
    /// The cluster's name in the store.
    let cluster: String
    let limits: WalLimits
    let room: CacheRoom
    let places: WalLocations
    let metrics: WalMetrics = WalMetrics()
    let memory: ServiceAccount
    let log: Log
    let alerts: NodeAlerts
    private let store: Outcome<any ObjectStore>
    /// Replays have threads of their own, so that they delay no producer.
    private let calls: WorkQueue
    private let replays: WorkQueue
    private let probeCount: Tally = Tally()

    init(
        _ store: (any ObjectStore)?, of cluster: String, _ limits: WalLimits, _ room: CacheRoom,
        _ places: WalLocations, on broker: BrokerCore, _ context: ServiceContext
    ) {
        let problem: String? = context.configuration.diskless.storeProblem
        if let store, problem == nil {
            self.store = .success(store)
        } else {
            self.store = .failure(.refused(problem ?? "strom.tier is not set"))
        }
        self.cluster = cluster
        self.limits = limits
        self.room = room
        self.places = places
        folder = WalFolder(of: cluster)
        memory = context.memory.openAccount("diskless")
        log = context.log
        alerts = context.alerts
        runner = ServiceRunner(
            on: broker, queue: WorkQueue(name: "strom-wal", .serial, execution: context.execution))
        calls = WorkQueue(
            name: "strom-wal-put", .urgent(threads: 4 * WalLimits.maxUnconfirmed),
            execution: context.execution)
        replays = WorkQueue(
            name: "strom-wal-get", .background(threads: 64), execution: context.execution)
    }

    /// Runs `body` with the store on a thread that may wait.
    func call<Value: Sendable>(_ body: @escaping @Sendable (any ObjectStore) throws -> Value)
        async throws -> Outcome<Value>
    {
        try await begin(on: calls) { try body(RecheckingStore($0)) }.outcome(on: runner)
    }

    /// Begins `body` on the threads for replays.
    func beginRead<Value: Sendable>(_ body: @escaping @Sendable (any ObjectStore) throws -> Value)
        -> StoreCall<Value>
    {
        begin(on: replays) { try body(RecheckingStore($0)) }
    }

    private func begin<Value: Sendable>(
        on queue: WorkQueue, _ body: @escaping @Sendable (any ObjectStore) throws -> Value
    ) -> StoreCall<Value> {
        StoreCall(on: queue) { [store] in
            Result { try body(store.get()) }.mapError {
                $0 as? ObjectStoreError ?? .unavailable("\($0)")
            }
        }
    }

    /// Asks whether a WAL has a fence.
    ///
    /// One wrong "no" would acknowledge records behind the seal. So two kinds of request ask side by side, which costs no
    /// time, and a sixth of the price of the list that ``RecheckingStore`` would add.
    func isFenced(_ wal: Uuid) async throws -> Bool {
        let key: String = folder.fence(of: wal)
        let questions: [StoreCall<Void>] = [
            begin(on: calls) { _ = try $0.size(of: key) },
            begin(on: calls) { _ = try $0.read(key, in: 0..<1) },
        ]
        metrics.requests.add(questions.count)
        for question in questions {
            guard case .failure(let error) = try await question.outcome(on: runner) else {
                return true
            }
            guard error == .notFound else { throw error }
        }
        return false
    }

    func tierFolder(of key: PartitionKey) -> TierFolder {
        TierFolder(
            cluster: cluster, topicID: key.topic, partition: PartitionIndex(rawValue: key.partition)
        )
    }

    /// Finds out whether this node has the cluster's store, and can write, read and list an object of this size there.
    ///
    /// Each probe has a key of its own, because a bucket may forbid overwrites.
    func probe(byteCount: Int) async throws -> Outcome<Void> {
        probeCount.add(1)
        let key: String = "\(folder.probes)\(runner.broker.incarnation)-\(probeCount.value)"
        return try await call { [self] store in
            try folder.checkHome(in: store)
            let bytes: [UInt8] = Array(repeating: 0x53, count: byteCount)
            try store.putAndCheck(key, bytes)
            // The sweep deletes what stays.
            defer { try? store.delete([key]) }
            guard try store.read(key, in: 0..<byteCount) == bytes,
                try !store.list(key, after: nil).isEmpty
            else { throw ObjectStoreError.unavailable("it does not show a new object at once") }
        }
    }

    /// Pauses before the next attempt, the longer the more have failed.
    func backOff(afterFailures count: Int) async throws {
        try await runner.sleep(
            until: runner.next(Backoff(firstMs: 50, maxMs: 2000).delayMs(afterFailures: count))
                .upperBound)
    }

    /// Raises the alert for an outage, or clears it for nil; `effect` says what the outage prevents.
    func report(_ outage: Outage?, as subject: String, _ effect: String) {
        let hasChanged: Bool = alerts.set(
            .failingStore, subject: subject, problem: outage.map { "\(effect): \($0.reason)" },
            advice:
                "Clients of diskless topics wait meanwhile. Run `strom tier test` with this node's settings.",
            stopsWrites: true)
        guard hasChanged else { return }
        if let outage {
            log.error(effect, ["reason": outage.reason])
        } else {
            log.info("the object store works again", ["for": subject])
        }
    }

    func stop() {
        runner.stop()
        for queue in [calls, replays] { queue.stop(waitingMs: 200) }
    }
}

extension ObjectStore {
    /// Stores an object that only has to exist.
    func putMark(_ key: String) throws(ObjectStoreError) {
        try putAndCheck(key, Array("strom\n".utf8))
    }
}

/// Work that waits for the object store.
struct Outage {
    let since: Instant
    var reason: String = "it does not answer in time"
    /// Whether the store has said that only an operator can help.
    var isRefusal: Bool = false

    mutating func note(_ error: ObjectStoreError) {
        reason = error.reason
        isRefusal = if case .refused = error { true } else { false }
    }
}
