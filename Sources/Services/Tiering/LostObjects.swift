import ClusterMetadata
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import Syscalls
import Telemetry

/// Raises an alert for each tiered object that is missing or damaged, until it is restored or no longer needed.
///
/// A failed read only makes an object a suspect, because the reader may have used an outdated manifest. A periodic
/// review checks each suspect against the current manifest and the store before it alerts.
final class LostObjects: Sendable {
    private enum Finding {
        /// A read has failed; it may have used a manifest that is no longer valid.
        case suspected
        /// The object is needed but unreadable; the value is its entry in the store's listing, or nil if it is missing.
        ///
        /// A lost segment is downloaded again only when that entry changes.
        case lost(StoredObject?)
    }

    private struct State {
        var findings: [String: Finding] = [:]
        var nextReview: Instant?
    }

    private let state = Lock(State())
    private let alerts: NodeAlerts

    /// At most this many objects are tracked, which bounds the memory and the alerts when a whole store is lost.
    private static let maxObjects = 100
    /// The pause between two reviews, each of which sends requests to the store.
    private static let reviewIntervalMs: Int64 = 10_000

    init(reportingTo alerts: NodeAlerts) {
        self.alerts = alerts
    }

    /// Notes that an object could not be read.
    func suspect(_ key: String, at now: Instant) {
        state.withLock { state in
            guard state.findings[key] == nil, state.findings.count < Self.maxObjects else {
                return
            }
            state.findings[key] = .suspected
            state.nextReview = now
        }
    }

    /// Whether ``review(in:against:at:)`` has something to do.
    func isReviewDue(at now: Instant) -> Bool {
        state.withLock { !$0.findings.isEmpty && $0.nextReview ?? now <= now }
    }

    /// Raises and clears the alerts; the caller waits for the object store.
    func review(in store: any ObjectStore, against image: MetadataImage, at now: Instant) {
        let findings = state.withLock { state in
            state.nextReview = now.advanced(byMilliseconds: Self.reviewIntervalMs)
            return state.findings
        }
        for (key, before) in findings.sorted(by: { $0.key < $1.key }) {
            let owner = image.tieredPartition(withObject: key)
            let finding: Finding?
            do throws(ObjectStoreError) {
                finding = try owner.flatMap { owner throws(ObjectStoreError) in
                    try Self.examine(key, of: owner.folder, owner.pointer, in: store, before)
                }
            } catch {
                continue
            }
            state.withLock { $0.findings[key] = finding }
            var problem: String?
            if let owner, case .lost(let listed)? = finding {
                problem =
                    "the object \(key) of \(owner.topic):\(owner.folder.partition) is "
                    + (listed == nil ? "missing" : "damaged")
            }
            alerts.set(
                .lostObjects, subject: key, problem: problem,
                advice: "Put it back from a backup, or give up its records. "
                    + "`strom tier verify` names all lost objects and their offsets.")
        }
    }

    /// Checks an object against the current manifest and the store; nil if it is intact or no longer needed.
    private static func examine(
        _ key: String, of folder: TierFolder, _ pointer: TierPointer, in store: any ObjectStore,
        _ before: Finding
    ) throws(ObjectStoreError) -> Finding? {
        let objects = TierObjects(in: folder, of: store)
        let listed = try store.listAll(key).first { $0.key == key }
        let manifest: TierManifest
        do throws(ObjectStoreError) {
            manifest = try objects.manifest(pointer)
        } catch {
            guard error.isLoss, key == folder.key(ofManifest: pointer.manifest) else { throw error }
            return try objects.isSpent(pointer) ? nil : .lost(listed)
        }
        if let page = manifest.pages.first(where: { folder.key(of: $0) == key }) {
            do throws(ObjectStoreError) {
                _ = try objects.segments(of: page)
                return nil
            } catch {
                guard error.isLoss else { throw error }
                return .lost(listed)
            }
        }
        guard case .segment(let offset)? = TierObjectName(key)?.kind else { return nil }
        let segments = try manifest.page(holding: offset).map { page throws(ObjectStoreError) in
            try objects.segments(of: page)
        }
        let segment = (segments ?? manifest.segments).first {
            $0.endOffset > pointer.startOffset && folder.key(of: $0) == key
        }
        guard let segment else { return nil }
        if case .lost(let known) = before, known == listed { return before }
        do throws(TierFailure) {
            try objects.check(segment, wholly: true)
            return nil
        } catch {
            if case .store(let refusal) = error, !refusal.isLoss { throw refusal }
            return .lost(listed)
        }
    }
}

extension MetadataImage {
    /// The partition in whose folder an object lies; nil if the object store holds nothing of it.
    fileprivate func tieredPartition(
        withObject key: String
    ) -> (topic: String, folder: TierFolder, pointer: TierPointer)? {
        guard let name = tierName, let object = TierObjectName(key),
            let topic = topics[object.topicID],
            let pointer = topic.anyPartition(object.partition.rawValue)?.tier
        else { return nil }
        let folder = TierFolder(cluster: name, topicID: topic.id, partition: object.partition)
        return (topic.name, folder, pointer)
    }
}
