import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import Telemetry

/// Protects uploads with records that this cluster's partitions lack, during one pass of the sweep.
///
/// A cluster that starts from a disk snapshot seems to have crashed, and the original may have been lost before it
/// stored its next mark (``HistoryCheck``). Uploads that a real crash has interrupted are repeated, with the same
/// epochs at the same offsets. Any others may be the only copy of their records. Calls wait for the object store.
final class UnknownUploads {
    private let store: any ObjectStore
    /// The log start offsets of partitions, which can lie after the end of their tier pointers.
    private let starts: [TierFolder: Offset]
    /// The partitions with such uploads, expired or not, in the order of their objects.
    private(set) var folders: [TierFolder] = []
    /// The manifests with such records, of the folders that were searched.
    private var manifests: [TierFolder: [TierPointer]] = [:]
    /// The partitions whose own records differ from those of a protected upload at the same offsets.
    private var diverged: Set<String> = []
    /// The partitions that have not yet uploaded the offsets of a protected upload themselves.
    private var undecided: Set<String> = []

    /// A report names at most this many partitions, to stay readable.
    private static let maxNamed = 20

    init(in store: any ObjectStore, starts: [TierFolder: Offset]) {
        self.store = store
        self.starts = starts
    }

    /// Returns the keys that belong to an upload with records that the partition lacks.
    ///
    /// `keys` are objects that the partition does not refer to. Only a segment that has not expired starts a search, so
    /// retention costs no request and never waits. Segments are listed before the manifests of their folder.
    func references(
        to keys: [String], in folder: TierFolder, of topic: String, at known: TierPointer?
    ) throws(ObjectStoreError) -> [String] {
        let objects = TierObjects(in: folder, of: store)
        let hasLiveSegment = keys.contains { key in
            guard case .segment(let base)? = TierObjectName(key)?.kind else { return false }
            return base >= known?.startOffset ?? .zero
        }
        if manifests[folder] == nil, hasLiveSegment {
            let missing = try objects.manifests(withRecordsMissingIn: known)
            if !missing.isEmpty { folders.append(folder) }
            manifests[folder] = missing.filter { $0.endOffset > starts[folder] ?? .zero }
        }
        var found: [String] = []
        for pointer in manifests[folder] ?? [] {
            let needed = objects.references(to: keys, from: pointer)
            guard !needed.isEmpty else { continue }
            found += needed
            let name = "\(topic)-\(folder.partition)"
            if let known,
                known.endOffset >= pointer.endOffset || known.lastEpoch > pointer.lastEpoch
            {
                diverged.insert(name)
            } else {
                undecided.insert(name)
            }
        }
        return found
    }

    /// Tells the operator what a whole pass has found.
    func report(of cluster: String, to alerts: NodeAlerts, _ log: Log) {
        if !undecided.isEmpty {
            log.warning(
                "some uploads stay, because their partitions have not uploaded these offsets again",
                ["partitions": Self.list(undecided)])
        }
        alerts.set(
            .unknownUploads, subject: cluster,
            problem: diverged.isEmpty
                ? nil
                : "the object store has records of \(Self.list(diverged)) that this cluster has lost",
            advice: "Its disks may come from a snapshot. The objects stay until their offsets have "
                + "expired. To delete them earlier, start the controllers with "
                + "strom.tier.inherited.clusters=\(cluster)@uploads.", log: log, isError: true)
    }

    private static func list(_ names: Set<String>) -> String {
        names.sorted().prefix(maxNamed).joined(separator: ", ")
            + (names.count > maxNamed ? " and \(names.count - maxNamed) more" : "")
    }
}
