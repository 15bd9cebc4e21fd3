import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import Syscalls

/// Tells one pass of the sweep which objects can never get a reference again, and how old these must be.
///
/// They need not wait for their day, since no upload that is under way will refer to them. But a restore begins with the
/// metadata backup, which may lag. So they go early only if it shows that a restore can do without them too. Calls wait for
/// the object store.
final class FinalOrphans {
    private let folder: WalFolder
    private let walAgeMs: Int64
    private let segmentAgeMs: Int64
    private let image: MetadataImage
    /// The metadata in the metadata backup; nil if nothing may go early.
    private let restored: MetadataImage?
    private let broker: BrokerCore
    private let store: any ObjectStore
    /// When manifests were stored, by their keys.
    private var times: [String: Timestamp] = [:]

    /// Reads the metadata backup if the settings let anything of this cluster go early.
    init(
        of cluster: String, on broker: BrokerCore, _ configuration: TieringConfiguration,
        _ clusters: OtherClusters, in store: any ObjectStore
    ) {
        let image: MetadataImage = broker.image
        let isWanted: Bool = image.usesWals || configuration.segmentDelayMs < OrphanSweep.graceMs
        let restored: MetadataImage? =
            isWanted && cluster == image.tierName ? try? clusters.image(of: cluster) : nil
        // A restore finds the newest manifest of every topic that the metadata backup has.
        let findsAll: Bool =
            restored.map { restored in
                image.disklessTopics.allSatisfy { restored.topics[$0.id] != nil }
            } ?? false
        folder = WalFolder(of: cluster)
        walAgeMs = max(configuration.walDelayMs, findsAll ? 0 : OrphanSweep.graceMs)
        segmentAgeMs = configuration.segmentDelayMs
        self.image = image
        self.restored = restored
        self.broker = broker
        self.store = store
    }

    /// Returns nil for an object that needs its day and two passes.
    func ageMs(of object: StoredObject) -> Int64? {
        if folder.object(at: object.key) != nil || folder.isTemporary(object.key) {
            return walAgeMs
        }
        return segmentAgeMs < OrphanSweep.graceMs && hasExpired(object) ? segmentAgeMs : nil
    }

    /// Whether an object is a segment of a deleted topic, or one that begins before its partition.
    private func hasExpired(_ object: StoredObject) -> Bool {
        guard let restored, let name = TierObjectName(object.key),
            case .segment(let base) = name.kind
        else { return false }
        guard let topic = image.topics[name.topicID] else {
            return restored.topics[name.topicID] == nil
        }
        guard let pointer = topic.anyPartition(name.partition.rawValue)?.tier,
            let cataloged = restored.topics[topic.id]?.anyPartition(name.partition.rawValue)?.tier,
            base < min(pointer.startOffset, cataloged.startOffset)
        else { return false }
        // An upload that is not committed yet can begin before the start too. That of a round is newer than the manifest,
        // but a compaction runs beside the rounds.
        let manifest: String = TierFolder(
            cluster: image.tierName ?? "", topicID: topic.id, partition: name.partition
        )
        .key(ofManifest: pointer.manifest)
        guard !broker.configuration(of: topic).isCompacted, case let stored = time(of: manifest),
            object.modified <= stored
        else { return false }
        // Stores tell times in whole seconds, so only its records show whether an object of the same second is older.
        return object.modified < stored
            || (try? ends(object, before: min(pointer.startOffset, cataloged.startOffset))) == true
    }

    /// Whether all batches of a segment lie before an offset; its details follow them, and are no batch.
    private func ends(_ object: StoredObject, before end: Offset) throws(ObjectStoreError) -> Bool {
        var (position, next): (Int, Offset) = (0, .zero)
        var (chunk, start): ([UInt8], Int) = ([], 0)
        while position + RecordBatchHeader.byteCount <= object.size {
            if position + RecordBatchHeader.byteCount > start + chunk.count {
                (chunk, start) = (
                    try store.read(object.key, in: position..<min(position + 4 << 20, object.size)),
                    position
                )
            }
            guard let header = unsafe RecordBatchHeader(chunk.span.bytes, at: position - start),
                header.hasPossibleOffsets,
                header.baseOffset >= next,
                RecordBatchHeader.byteCount...object.size - position ~= header.byteCount
            else { break }
            guard header.nextOffset <= end else { return false }
            (position, next) = (position + header.byteCount, header.nextOffset)
        }
        return position > 0
    }

    /// Returns the beginning of time if the store does not tell.
    private func time(of key: String) -> Timestamp {
        let time: Timestamp =
            times[key] ?? (try? store.list(key, after: nil))?.first?.modified
            ?? Timestamp(rawValue: 0)
        times[key] = time
        return time
    }
}
