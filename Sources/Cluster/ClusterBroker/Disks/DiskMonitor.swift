import ClusterController
import ClusterMetadata
import ClusterRaft
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import Raft
import Syscalls
import Telemetry

/// Decides what a node gives up while a disk is full, fails or hangs.
///
/// Heartbeats tell the controller, which gives its partitions to others (``DiskReport``).
package final class DiskMonitor: Sendable {
    private let core: BrokerCore
    let standby: StandbyHeartbeats
    package let descriptors: DescriptorShortage
    /// How many failed syncs of the journals the replicas were told of.
    private let failedSyncs = Lock(0)

    init(_ core: BrokerCore) {
        self.core = core
        standby = StandbyHeartbeats(core)
        descriptors = DescriptorShortage(core)
    }

    /// The tasks for the scheduler's coordination queue, which must not block on disk I/O.
    var tasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: 1000) { [self] round in checkDisks(now: round.now) },
            PeriodicTask { [self] round in followDisks(now: round.now) },
            PeriodicTask(everyMs: 1000) { [self] _ in core.handOverQuorum() },
        ] + descriptors.tasks
    }

    /// The tasks for the scheduler's files queue, which may block on disk I/O.
    var probeTasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: 500) { [self] round in
                for directory in core.storage.directories where directory.isOnline {
                    directory.files.reservations.takeBackIfShort()
                }
                core.storage.disks.probe(at: round.now)
            }
        ] + JournalAlerts(core).tasks
    }

    /// The path of each data directory that the start could use, and what keeps it from storing records.
    package var diskFaults: [(path: String, fault: DiskFault?)] { core.storage.disks.faults }

    /// Whether the node cannot learn what the cluster decides, so that no request should wait for it.
    package var isCutOff: Bool {
        guard !core.configuration.roles.isBroker else { return core.doubt.isWithdrawn }
        return core.storage.disks.metadataFault == .hanging && !core.controller.isActive
    }

    /// Calls `observer` twice a second while a disk of a node of a cluster hangs, or the node answers no clients.
    ///
    /// The thread never waits for a disk, and `observer` must not either.
    package func whileStuck(_ observer: @escaping @Sendable () -> Void) {
        standby.whileStuck(observer)
    }

    private func checkDisks(now: Instant) {
        // A broker with one disk and no other nodes has nothing better to do than to wait.
        if core.isClustered || core.storage.directories.count > 1 {
            for directory in core.storage.directories {
                directory.files.disk.enableSyncTimeouts(sparing: MetadataLog.directory)
            }
        }
        passOnFailedSyncs()
        core.storage.disks.checkReplicas(core.replicas.faulty, in: core.storage, at: now)
        if let since = core.quorum.state.withLock({ $0.refusedSince }) {
            core.storage.disks.noteFullMetadataLog(since: since, at: now)
        }
        reportOfflineLogs()
    }

    /// Raises an alert for failed logs of partitions that this node leads.
    ///
    /// The metadata still names a leader for them, so no other node knows that they are offline.
    private func reportOfflineLogs() {
        let image = core.image
        let offline = core.replicas.faulty.filter { replica in
            guard let failure = replica.failure, failure != .disk(.inProgress),
                core.storage.directory(of: replica)?.isOnline == true,
                let partitions = image.topics[replica.topicID]?.allPartitions
            else { return false }
            let index = Int(replica.partition.partition.rawValue)
            return index < partitions.count && partitions[index].leader == core.nodeID
        }
        let more = offline.count > 1 ? " and \(offline.count - 1) more" : ""
        core.brokerLog.alerts.set(
            .offlineLogs, subject: "",
            problem: offline.first.map { "cannot use the log of \($0.partition)\(more)" },
            advice:
                "The broker's log says why. After a shortage of room or descriptors, logs return by themselves.",
            stopsWrites: true)
    }

    /// Schedules a sync of all replicas in use after a journal has failed to sync a segment.
    ///
    /// A replica learns of that failure only in its next sync, and an idle replica might never sync again.
    private func passOnFailedSyncs() {
        let count = core.storage.directories.reduce(0) {
            $0 + ($1.files.journal?.counts.failedSegments ?? 0)
        }
        let isNew = failedSyncs.withLock { known in
            defer { known = count }
            return known != count
        }
        if isNew { for replica in core.replicas.inUse { core.syncs.add(replica) } }
    }

    private func followDisks(now: Instant) {
        core.storage.disks.observe(at: now)
        // Resign first: this node's controller would write the changes that the report causes to the hanging disk.
        if core.storage.disks.metadataFault == .hanging { core.handOverQuorum() }
        core.member.reportDisks(at: now)
        core.storage.disks.logFaults(stopsWrites: stopsWrites)
        core.fetchers.withhold(withheldReplicas(now: now))
    }

    /// Whether the fault of a directory concerns the last member of an in-sync set.
    private func stopsWrites(_ fault: DiskFault, in directory: HostedDirectory) -> Bool {
        let topics = core.image.topics
        return core.storage.share(of: directory, in: core.replicas.all).contains { replica in
            let key = PartitionKey(replica)
            return topics[key.topic]?.anyPartition(key.partition)?.isr == [core.nodeID]
                && (fault != .failed || replica.failure != nil)
        }
    }

    /// Returns the replicas that must not fetch, because they would load their leaders or join and stall in-sync sets.
    ///
    /// An in-sync replica keeps fetching because producers wait for it, unless its disk hangs or the broker is cut off
    /// from the metadata.
    private func withheldReplicas(now: Instant) -> Set<PartitionKey> {
        let isCutOff =
            core.doubt.isWithdrawn || core.storage.disks.metadataFault == .hanging
        var withheld: Set<PartitionKey> = []
        for directory in core.storage.directories {
            let health = core.storage.disks.health(of: directory)
            guard isCutOff || health.fault != nil || health.isOnProbation(at: now) else {
                continue
            }
            let topics = core.image.topics
            let isStuck = isCutOff || health.fault == .hanging
            for replica in core.storage.share(of: directory, in: core.replicas.all) {
                let key = PartitionKey(replica)
                let members = topics[key.topic]?.anyPartition(key.partition)?.isr ?? []
                if isStuck || !members.contains(core.nodeID) { withheld.insert(key) }
            }
        }
        return withheld
    }
}

extension BrokerCore {
    /// Resigns as quorum leader if the metadata disk has a fault and a majority of the voters report no such problem.
    func handOverQuorum() {
        guard let fault = storage.disks.metadataFault, controller.isActive else { return }
        let reports: DiskReports = controller.diskReports
        guard handOverQuorum(toAble: { reports[$0]?.isMetadataDoubtful != true }) else { return }
        brokerLog.handsOverQuorum(because: "the disk is \(fault.rawValue)")
    }
}
