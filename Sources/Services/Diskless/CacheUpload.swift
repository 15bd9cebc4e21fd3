import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import LogTier
import ObjectStorage
import Syscalls

/// Writes the caches of a stopped broker to its open write-ahead log, which must have no objects yet.
struct CacheUpload {
    private let broker: BrokerCore
    private let folder: WalFolder
    private let wal: Uuid
    private let now: Instant
    /// The partitions with batches that are not uploaded yet.
    private var queue: [LedPartition]

    /// Nil if the broker has no open write-ahead log.
    init?(of broker: BrokerCore, at now: Instant) {
        let image: MetadataImage = broker.image
        guard let name = image.tierName, let wal = image.openWal(of: broker.nodeID)?.id else {
            return nil
        }
        self.broker = broker
        self.wal = wal
        self.now = now
        folder = WalFolder(of: name)
        queue = broker.replicas.all.compactMap { replica in
            let key: PartitionKey = PartitionKey(replica)
            return image.topics[key.topic]?.anyPartition(key.partition).flatMap {
                $0.diskless?.wal == wal ? LedPartition(replica, $0, at: now) : nil
            }
        }
    }

    /// Stores objects of up to `maxBytes`, and waits for the store.
    mutating func run(to store: any ObjectStore, maxBytes: Int) throws(ClusterError) {
        var number: Int64 = 0
        while let object = WalObject(
            number, of: wal, confirmedEnd: number, from: &queue, maxBytes: maxBytes, at: now)
        {
            do throws(ObjectStoreError) {
                try store.putAndCheck(folder.key(number, of: wal), object.bytes)
            } catch {
                throw .storage("the write-ahead log cannot be stored: \(error.reason)")
            }
            number += 1
        }
        guard let broken = broker.replicas.all.first(where: \.hasBrokenCache) else { return }
        throw .storage("the log of \(broken.partition) cannot be read")
    }
}
