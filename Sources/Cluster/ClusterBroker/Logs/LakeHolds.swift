package import ClusterMetadata
package import ClusterReplication
package import KafkaProtocol
import LogEngine
import Telemetry

/// Keeps retention and compaction from removing records that a topic's table does not have yet.
///
/// This also runs on brokers without the lake service. A replica keeps all its records until its first hold is set. On
/// a disk that is 90% full the hold is lifted, unless tiered storage frees space there, because a broken lake must not
/// stop producers.
enum LakeHolds {
    /// Returns the task that renews the holds each second, on a thread that may wait for disks.
    static func tasks(of core: BrokerCore) -> [PeriodicTask] {
        [PeriodicTask(everyMs: 1000) { _ in if core.image.hasLake { renewHolds(of: core) } }]
    }

    private static func renewHolds(of core: BrokerCore) {
        let tables = core.image.lakeTables
        let replicas = core.replicas.inUse.filter(\.holdsRecords)
        guard !replicas.isEmpty else { return }
        for directory in core.storage.directories where directory.isOnline {
            let space = try? directory.files.disk.space()
            let isShort = space.map { $0.available < $0.total / 10 } ?? false
            for replica in core.storage.share(of: directory, in: replicas) {
                replica.hold(.records(after: tables.position(of: replica), isShortOfRoom: isShort))
            }
        }
    }

    /// Warns of the records that the table of a replica will never get, if its topic was deleted.
    static func noteEnd(of replica: Replica, in image: MetadataImage, _ log: Log) {
        guard image.topics[replica.topicID] == nil, replica.holdsRecords, replica.status.isLeader,
            case let lag = replica.lag(of: image.lakeTables.position(of: replica)), lag > 0
        else { return }
        log.warning(
            "a topic was deleted before its table had all records",
            ["partition": "\(replica.partition)", "offsets": "\(lag)"])
    }
}

extension LakeTables {
    /// Returns how far the table of a replica's topic has come in its partition.
    package func position(of replica: Replica) -> LakeTable.Position {
        self[topic: replica.topicID]?.pointer.position(replica.partition.partition.rawValue)
            ?? .init()
    }
}

extension LakeTable.Position: HeldPosition {
    package func resumeOffset(by continuity: Continuity) -> Offset {
        var position = self
        position.resume(by: continuity)
        return position.nextOffset
    }
}
