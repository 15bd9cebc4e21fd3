import Bytes
import ClusterBroker
import Configuration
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
        /// A path that has failed may still carry small requests, so the probe is as large as the call that failed.
        var byteCount: Int = 0
        var isProbing: Bool = false
    }

    let folder: WalFolder
    /// The beginning of the keys of this process's relay objects.
    let relayObjects: String
    let memory: ServiceAccount
    let clock: @Sendable () -> Instant
    /// Each kind of call has threads of its own, so that a backfill delays no producer, and uploads that hang no consumer.
    let uploads: (frames: StoreLane, replies: StoreLane)
    let downloads: (frames: StoreLane, replies: StoreLane)
    private let probeBytes: ClosedRange<Int>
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
        func lane(_ name: String, _ threads: Int, isUrgent: Bool) -> StoreLane {
            StoreLane(
                name, threads: threads, isUrgent: isUrgent, context.execution, clock: context.clock)
        }
        uploads = (
            lane("strom-relay-put", 8, isUrgent: true), lane("strom-reply-put", 8, isUrgent: false)
        )
        downloads = (
            lane("strom-relay-get", 16, isUrgent: true),
            lane("strom-reply-get", 16, isUrgent: false)
        )
        let most: Int = context.configuration.diskless.maxBufferBytes
        probeBytes = min(64 << 10, most)...most
    }

    /// Whether records must go as plain bytes.
    package var isFailing: Bool { failure.withLock { $0 != nil } }

    /// How long a call for so many bytes may take; it allows for 8 MiB a second.
    package static func timeoutMs(for byteCount: Int) -> Int64 {
        patienceMs + Int64(byteCount / 8192)
    }

    /// Has records go as plain bytes from now on, and tells the operator.
    package func noteFailure(_ reason: String, moving byteCount: Int, at now: Instant) {
        failure.withLock { failure in
            var known: Failure =
                failure ?? Failure(nextProbe: now.advanced(byMilliseconds: Self.patienceMs))
            known.byteCount = max(
                known.byteCount, min(byteCount, probeBytes.upperBound), probeBytes.lowerBound)
            failure = known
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
        let byteCount: Int? = failure.withLock { failure in
            guard let known = failure, !known.isProbing, known.nextProbe <= now else { return nil }
            failure?.isProbing = true
            return known.byteCount
        }
        guard let byteCount else { return }
        probeCount.add(1)
        uploads.frames.add(moving: 2 * byteCount) {
            [self, key = "\(relayObjects)probe-\(probeCount.value)"] in
            // A probe makes four calls, and its time in the queue does not count.
            let end: Instant = clock().advanced(byMilliseconds: 2 * Self.timeoutMs(for: byteCount))
            endProbe(call { try probe($0, with: key, byteCount) }, dueAt: end)
        }
    }

    private func probe(_ store: any ObjectStore, with key: String, _ byteCount: Int)
        throws(ObjectStoreError)
    {
        try folder.checkHome(in: store)
        let bytes: [UInt8] = Array(repeating: 0x53, count: byteCount)
        try store.put(key, bytes)
        // The sweep deletes what stays.
        defer { try? store.delete([key]) }
        guard try store.read(key, in: bytes.indices) == bytes else {
            throw .damaged("it returns other bytes than it was given")
        }
    }

    private func endProbe(_ outcome: Result<Void, ObjectStoreError>, dueAt end: Instant) {
        let now: Instant = clock()
        if case .success = outcome, now < end {
            alerts.clear(.failingStore, subject: Self.subject)
            failure.withLock { $0 = nil }
            return log.info("the object store works again", ["for": Self.subject])
        }
        failure.withLock { failure in
            failure?.nextProbe = now.advanced(byMilliseconds: Self.patienceMs)
            failure?.isProbing = false
        }
        if case .failure(let error) = outcome { noteFailure(error.reason, moving: 0, at: now) }
    }

    func stop() {
        for lane in [uploads.frames, uploads.replies, downloads.frames, downloads.replies] {
            lane.stop()
        }
    }
}
