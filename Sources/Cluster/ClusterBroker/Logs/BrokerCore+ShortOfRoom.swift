import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// Retention and compaction of a broker that has lost its controller, by settings that it cannot confirm.
///
/// It deletes nothing while half of a disk is free. The other half is for new records, for compaction, and for the delay of
/// deletions. And it may only be cut off, while a user raises a topic's retention. What it deleted would then be lost to all
/// replicas when it leads again. So it goes on only where the other in-sync replicas have no controller either.
extension BrokerCore {
    /// The replicas whose retention and compaction do not wait at a ``MetadataGate``.
    var replicasShortOfRoom: [Replica] {
        let (image, now): (MetadataImage, Instant) = (image, clock())
        return replicasOnHalfFullDisks.filter { replica in
            image.topics[replica.topicID]?.anyPartition(replica.partition.partition.rawValue)?.isr
                .allSatisfy { $0 == nodeID || doubt.sharesLoss(with: $0, at: now) } == true
        }
    }

    /// None while the broker has a controller.
    private var replicasOnHalfFullDisks: [Replica] {
        guard hasLostController else { return [] }
        return storage.directories.filter { directory in
            directory.isOnline
                && (try? directory.files.disk.space()).map { $0.available < $0.total / 2 } == true
        }.flatMap { storage.share(of: $0, in: replicas.inUse) }
    }
}
