import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import Telemetry

/// Tells replicas how far their tables have come, so that retention and compaction wait there.
///
/// A replica of such a topic holds all its records until it is told. It holds none on a disk that is nine tenths full,
/// unless the tier makes room there: a broken lake must stop no producer.
enum LakeHolds {
    /// It runs on a thread that may wait for disks.
    static func tasks(of core: BrokerCore) -> [PeriodicTask] {
        [PeriodicTask(everyMs: 1000) { _ in if core.image.hasLake { tellReplicas(of: core) } }]
    }

    private static func tellReplicas(of core: BrokerCore) {
        let (tables, replicas) = (core.image.lakeTables, core.replicas.inUse.filter(\.fillsTable))
        guard !replicas.isEmpty else { return }
        for directory in core.reconciler.directories where directory.isOnline {
            let space = try? directory.files.disk.space()
            let isShort = space.map { $0.available < $0.total / 10 } ?? false
            for replica in core.reconciler.share(of: directory, in: replicas) {
                replica.holdForTable(among: tables, isShortOfRoom: isShort)
            }
        }
    }

    /// Warns of the records that the table of a replica will never get, if its topic was deleted.
    static func noteEnd(of replica: Replica, in image: MetadataImage, _ log: Log) {
        guard image.topics[replica.topicID] == nil, replica.fillsTable, replica.status.isLeader,
            case let lag = replica.lagOfTable(among: image.lakeTables), lag > 0
        else { return }
        log.warning(
            "a topic was deleted before its table had all records",
            ["partition": "\(replica.partition)", "offsets": "\(lag)"])
    }
}
