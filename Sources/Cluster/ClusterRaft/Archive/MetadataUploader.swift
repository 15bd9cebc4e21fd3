package import ClusterMetadata
import KafkaProtocol
import LogEngine
import ObjectStorage
import Scheduling
package import Syscalls
package import Telemetry

/// Copies the only voter's metadata log to its ``MetadataArchive``, one object at a time.
///
/// Raft counts a record as synced only when it is before ``storedEnd``. So the archive has all that is committed.
package final class MetadataUploader: Sendable {
    private struct State {
        var storedEnd: Offset
        var isUploading: Bool = false
        var failure: ClusterError?
        /// Why the last upload has failed, unless one has succeeded since.
        var error: String?
        /// The end at which the uploads have stood since this time.
        var stall: (end: Offset, since: Instant)?
        var objectsSinceSnapshot: Int = 0
        /// The end of the newest snapshot, until the objects before it are deleted.
        var prunableEnd: Offset?
        var nextUpkeep: Instant = .distantPast
        weak var quorum: RaftQuorum?
    }

    private let archive: MetadataArchive
    private let claim: LeaderEpoch
    private let hadRival: Bool
    private let log: MetadataLog
    private let uploads: WorkQueue
    private let upkeep: WorkQueue
    private let state: Lock<State>

    /// An idle controller notices within this time that it was deposed.
    private static let upkeepIntervalMs: Int64 = 10_000
    /// A start reads the objects behind the snapshot one by one.
    private static let maxObjects: Int = 64
    private static let maxStallMs: Int64 = 5000
    private static let subject: String = "metadata"
    private static let rival: NodeAlert = NodeAlert(
        .otherHistory, subject: subject,
        problem:
            "a controller with another data directory has used this cluster's metadata in the object store",
        advice:
            "If a second installation has the same CLUSTER_ID and strom.tier, stop it now: the two take over each other's "
            + "topics. A restart of this node ends the alert.")

    init(_ claimed: ClaimedArchive, of log: MetadataLog, _ execution: Execution) {
        archive = claimed.archive
        claim = claimed.claim
        hadRival = claimed.hadRival
        self.log = log
        uploads = WorkQueue(name: "strom-archive", .serial, execution: execution)
        upkeep = WorkQueue(name: "strom-archive", .background(threads: 1), execution: execution)
        state = Lock(State(storedEnd: claimed.end, prunableEnd: claimed.end))
    }

    /// Every later controller will have the records before this offset.
    var storedEnd: Offset { state.withLock { $0.storedEnd } }

    /// Why this process must end, if it must.
    package var failure: ClusterError? { state.withLock { $0.failure } }

    /// Whether the last upload has failed, while no other controller is known.
    package var isRefused: Bool { state.withLock { $0.error != nil && $0.failure == nil } }

    /// Tells this quorum whenever ``storedEnd`` has risen.
    func report(to quorum: RaftQuorum) { state.withLock { $0.quorum = quorum } }

    // MARK: Batches

    /// Uploads what the archive lacks, unless an upload is running.
    func proceed() {
        let end: Offset = log.syncedEnd
        let isDue: Bool = state.withLock {
            $0.storedEnd < end && $0.failure == nil && !exchange(&$0.isUploading, with: true)
        }
        if isDue { uploads.add { [self] in upload() } }
    }

    /// Waits for the uploads that have begun, and throws if the last one has failed.
    package func finish() throws(ClusterError) {
        uploads.finish()
        guard let error = state.withLock({ $0.error }) else { return }
        throw .storage("The metadata cannot be written to the object store: \(error)")
    }

    private func upload() {
        let start: Offset = storedEnd
        guard let slice = try? log.all(from: start, maxBytes: 4 << 20),
            let bytes = try? MetadataLog.contents(of: slice),
            let end = MetadataLog.soundEnd(of: slice, from: start)
        else { return fail("The metadata log cannot be read") }
        guard log.epochs.last?.epoch == claim else {
            return fail("A new epoch of the controller needs a new start")
        }
        attempt { () throws(ObjectStoreError) in
            let key: String = try archive.add(bytes, at: start..<end, under: claim)
            uploads.add { [self] in confirm(key, upTo: end) }
        }
    }

    private func confirm(_ key: String, upTo end: Offset) {
        attempt { () throws(ObjectStoreError) in
            guard try archive.isNewest(claim, afterStoring: key) else { return depose() }
            let quorum: RaftQuorum? = state.withLock { state in
                state.storedEnd = end
                state.isUploading = false
                state.error = nil
                state.objectsSinceSnapshot += 1
                return state.quorum
            }
            quorum?.noteSync()
        }
    }

    /// After an error the next periodic task begins anew.
    private func attempt(_ step: () throws(ObjectStoreError) -> Void) {
        do throws(ObjectStoreError) {
            try step()
        } catch {
            state.withLock { state in
                state.error = error.reason
                state.isUploading = false
            }
        }
    }

    private func depose() {
        fail(
            "Another controller has claimed \(archive.path) in the object store, or this one's claim is gone"
        )
    }

    private func fail(_ reason: String) { state.withLock { $0.failure = .storage(reason) } }

    // MARK: Periodic work

    /// Repeats a failed upload, reports a long wait, and keeps the archive short; `image` is the committed one.
    package func tend(_ image: MetadataImage, at now: Instant, _ alerts: NodeAlerts) {
        proceed()
        reportStall(at: now, to: alerts)
        if hadRival { alerts.raise(Self.rival) }
        let isDue: Bool = state.withLock { state in
            guard state.nextUpkeep <= now else { return false }
            state.nextUpkeep = .distantFuture
            return true
        }
        guard isDue else { return }
        upkeep.add { [self] in
            try? keepUp(with: image)
            state.withLock { $0.nextUpkeep = now.advanced(byMilliseconds: Self.upkeepIntervalMs) }
        }
    }

    private func keepUp(with image: MetadataImage) throws {
        let count: Int = state.withLock { $0.objectsSinceSnapshot }
        // A snapshot also replaces objects that somebody has deleted.
        let isDue: Bool =
            try count >= Self.maxObjects || !archive.isWhole(before: storedEnd, under: claim)
        guard try !isDue || archive.isNewest(claim) && archive.add(snapshot: image, under: claim)
        else { return depose() }
        let end: Offset? = state.withLock { state in
            if isDue { state.objectsSinceSnapshot -= count }
            let first: Offset? = state.prunableEnd.take()
            return isDue ? image.offset.advanced(by: 1) : first
        }
        // The next snapshot deletes what stays after an error.
        if let end { try archive.prune(before: end, under: claim) }
    }

    /// How long the oldest upload has been waiting for the store.
    package func stallMs(at now: Instant) -> Int64 {
        state.withLock { now.milliseconds(since: $0.stall?.since ?? now) }
    }

    private func reportStall(at now: Instant, to alerts: NodeAlerts) {
        let end: Offset = log.syncedEnd
        let reason: String? = state.withLock { state in
            if state.storedEnd >= end || state.stall?.end != state.storedEnd {
                state.stall = (state.storedEnd, now)
            }
            let isLong: Bool = now.milliseconds(since: state.stall?.since ?? now) >= Self.maxStallMs
            return isLong ? state.error ?? "it does not answer in time" : nil
        }
        alerts.set(
            .failingStore, subject: Self.subject,
            problem: reason.map { "the metadata cannot be written to the object store: \($0)" },
            advice:
                "No topic can be changed, and no partition fails over. Run `strom tier test` with this node's settings."
        )
    }

    /// Ends the threads; the next start may or may not find a batch that is being uploaded.
    package func stop() {
        for queue in [uploads, upkeep] { queue.stop(waitingMs: 400) }
    }
}
