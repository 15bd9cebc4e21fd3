package import ClusterMetadata
package import ClusterReplication
import Configuration
package import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// Keeps retention and compaction from removing records that a topic's table does not have yet.
///
/// This also runs on brokers without the lake service. A replica keeps all its records until its first hold is set. On
/// a disk that is 90% full the hold is lifted, unless tiered storage frees space there, because a broken lake must not
/// stop producers.
enum LakeHolds {
    /// What the last renewal has seen; while no disk is short of room, the holds depend on nothing else.
    private struct Renewal {
        let imageEnd: Offset
        let replicasRevision: Int
        let hasHolds: Bool
        let isShort: Bool
    }

    /// Returns the task that checks the holds each second, on a thread that may wait for disks.
    static func tasks(of core: BrokerCore) -> [PeriodicTask] {
        let last: Lock<Renewal?> = Lock(nil)
        return [
            PeriodicTask(everyMs: 1000) { _ in
                guard core.image.hasLake,
                    let renewal = renewHolds(of: core, after: last.withLock { $0 })
                else { return }
                last.withLock { $0 = renewal }
            }
        ]
    }

    /// Returns nil if the holds are as they should be; it then visits no replica.
    private static func renewHolds(of core: BrokerCore, after last: Renewal?) -> Renewal? {
        let image: MetadataImage = core.image
        let revision: Int = core.replicas.revision
        let isNew: Bool = last?.imageEnd != image.end || last?.replicasRevision != revision
        guard isNew || last?.hasHolds == true else { return nil }
        let online: [HostedDirectory] = core.storage.directories.filter(\.isOnline)
        func isShort(_ directory: HostedDirectory) -> Bool {
            (try? directory.files.disk.space()).map { $0.available < $0.total / 10 } ?? false
        }
        guard isNew || last?.isShort == true || online.contains(where: isShort) else { return nil }
        // A replica may get its settings a moment after the image is known.
        let replicas: [Replica] = core.replicas.inUse.filter {
            $0.holdsRecords || image.topics[$0.topicID]?.definition.lake != nil
        }
        var isAnyShort: Bool = false
        for directory in online where !replicas.isEmpty {
            let isShort: Bool = isShort(directory)
            if isShort { isAnyShort = true }
            for replica in core.storage.share(of: directory, in: replicas) {
                replica.hold(
                    .records(after: image.lakeTables.position(of: replica), isShortOfRoom: isShort))
            }
        }
        return Renewal(
            imageEnd: image.end, replicasRevision: revision, hasHolds: !replicas.isEmpty,
            isShort: isAnyShort)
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
