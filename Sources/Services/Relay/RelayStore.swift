import Bytes
import ClusterBroker
import LogTier
import ObjectStorage
import Scheduling
package import Syscalls
import Telemetry

/// The object store as relays and their targets use it, and whether it works for them.
///
/// No acknowledgement depends on these objects (ZR2), so nothing is repeated. After a failure, records cross zones as
/// plain bytes until a probe succeeds.
package final class RelayStore: Sendable {
    private struct Failure {
        var nextProbe: Instant
        var isProbing: Bool = false
    }

    let folder: WalFolder
    /// The beginning of the keys of this process's relay objects.
    let relayObjects: String
    let memory: ServiceAccount
    let clock: @Sendable () -> Instant
    /// Downloads have threads of their own, so that uploads which hang delay no consumer.
    let uploads: WorkQueue
    let downloads: WorkQueue
    private let store: (any ObjectStore)?
    private let log: Log
    private let alerts: NodeAlerts
    private let failure: Lock<Failure?> = Lock(nil)
    private let probeCount: Tally = Tally()
    private let isHomeKnown: Lock<Bool> = Lock(false)

    /// A call counts as failed after this time, and a probe follows a failure after it.
    private static let patienceMs: Int64 = 2000
    /// The reason of a failure after ``timeoutMs(for:)``.
    package static let slowness: String = "it does not answer in time"
    private static let subject: String = "relay"

    init(_ store: (any ObjectStore)?, of cluster: String, process: Uuid, _ context: ServiceContext)
    {
        self.store = store
        folder = WalFolder(of: cluster)
        relayObjects = "\(folder.relayObjects)\(process)/"
        memory = context.memory.openAccount("relay")
        clock = context.clock
        log = context.log
        alerts = context.alerts
        uploads = WorkQueue(
            name: "strom-relay-put", .background(threads: 8), execution: context.execution)
        downloads = WorkQueue(
            name: "strom-relay-get", .background(threads: 16), execution: context.execution)
    }

    /// Whether records must go as plain bytes.
    package var isFailing: Bool { failure.withLock { $0 != nil } }

    /// How long a call for so many bytes may take; it allows for 8 MiB a second.
    package static func timeoutMs(for byteCount: Int) -> Int64 {
        patienceMs + Int64(byteCount / 8192)
    }

    /// Has records go as plain bytes from now on, and tells the operator.
    package func noteFailure(_ reason: String, at now: Instant) {
        failure.withLock {
            $0 = $0 ?? Failure(nextProbe: now.advanced(byMilliseconds: Self.patienceMs))
        }
        alerts.set(
            .failingStore, subject: Self.subject,
            problem: "relayed records cross zones, because the object store fails: \(reason)",
            advice: "Clients go on meanwhile. Run `strom tier test` with this node's settings.",
            log: log)
    }

    /// Runs `body` on the calling thread, which may wait.
    func call<Value>(_ body: (any ObjectStore) throws -> Value) -> Result<Value, ObjectStoreError> {
        guard let store else { return .failure(.refused("strom.tier is not set")) }
        return Result { try body(store) }.mapError {
            $0 as? ObjectStoreError ?? .unavailable("\($0)")
        }
    }

    /// Uploads a relay object, but never to another store than the cluster's, where no sweep would delete its records.
    func put(_ key: String, _ bytes: [UInt8], hasHome: Bool) -> Result<Void, ObjectStoreError> {
        call { store in
            if hasHome, !isHomeKnown.withLock({ $0 }) {
                try folder.checkHome(in: store)
                isHomeKnown.withLock { $0 = true }
            }
            try store.put(key, bytes)
        }
    }

    /// Finds out whether a store that has failed works again, and is the cluster's.
    func probeIfDue(at now: Instant) {
        let isDue: Bool = failure.withLock { failure in
            guard let known = failure, !known.isProbing, known.nextProbe <= now else {
                return false
            }
            failure?.isProbing = true
            return true
        }
        guard isDue else { return }
        probeCount.add(1)
        uploads.add { [self, key = "\(relayObjects)probe-\(probeCount.value)"] in
            endProbe(call { try probe($0, with: key) }, begunAt: now)
        }
    }

    private func probe(_ store: any ObjectStore, with key: String) throws(ObjectStoreError) {
        try folder.checkHome(in: store)
        let bytes: [UInt8] = Array("strom\n".utf8)
        try store.put(key, bytes)
        // The sweep deletes what stays.
        defer { try? store.delete([key]) }
        guard try store.read(key, in: bytes.indices) == bytes else {
            throw .damaged("it returns other bytes than it was given")
        }
    }

    private func endProbe(_ outcome: Result<Void, ObjectStoreError>, begunAt start: Instant) {
        let now: Instant = clock()
        // A probe makes four calls.
        if case .success = outcome, now.milliseconds(since: start) < 2 * Self.patienceMs {
            alerts.clear(.failingStore, subject: Self.subject)
            failure.withLock { $0 = nil }
            return log.info("the object store works again", ["for": Self.subject])
        }
        failure.withLock { $0 = Failure(nextProbe: now.advanced(byMilliseconds: Self.patienceMs)) }
        if case .failure(let error) = outcome { noteFailure(error.reason, at: now) }
    }

    func stop() {
        for queue in [uploads, downloads] { queue.stop(waitingMs: 200) }
    }
}
