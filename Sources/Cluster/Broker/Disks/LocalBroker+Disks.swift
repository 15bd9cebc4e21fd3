import Bytes
import ClusterController
import ClusterMetadata
import ClusterRaft
import ClusterReplication
import KafkaProtocol
import LogEngine
import Raft
import Syscalls

/// What a node gives up while a disk is full, fails or hangs.
///
/// Heartbeats tell the controller, which gives its partitions to others (``DiskReport``).
extension LocalBroker {
    /// For the half of upkeep that does not wait for disks.
    static var diskTasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: 1000) { broker, round in broker.surveyDisks(now: round.now) },
            PeriodicTask { broker, round in broker.followDisks(now: round.now) },
            PeriodicTask(everyMs: 1000) { broker, _ in broker.handOverQuorum() },
        ]
    }

    /// For the half that does.
    static var probeTasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: 500) { broker, round in
                broker.reconciler.disks.probe(at: round.now)
            }
        ]
    }

    /// The path of each data directory that the start could use, and what keeps it from storing records.
    package var diskFaults: [(path: String, trouble: DiskFault?)] { reconciler.disks.troubles }

    private func surveyDisks(now: Instant) {
        // A broker with one disk and no other nodes has nothing better to do than to wait.
        if isClustered || reconciler.directories.count > 1 {
            for directory in reconciler.directories {
                directory.files.disk.enableSyncTimeouts(sparing: MetadataLog.directory)
            }
        }
        reconciler.disks.survey(replicas.all, of: reconciler, at: now)
        if let since = quorum.state.withLock({ $0.refusedSince }) {
            reconciler.disks.noteFullMetadataLog(since: since, at: now)
        }
    }

    private func followDisks(now: Instant) {
        member.reportDisks(at: now)
        reconciler.disks.tellOperator(stopsWrites: stopsWrites)
        reconciler.fetchers.withhold(withheldReplicas(now: now))
    }

    /// Whether the trouble of a directory concerns the last member of an in-sync set.
    private func stopsWrites(_ trouble: DiskFault, in directory: HostedDirectory) -> Bool {
        let topics = image.topics
        return reconciler.share(of: directory, in: replicas.all).contains { replica in
            let key = PartitionKey(replica)
            return topics[key.topic]?.partition(key.partition)?.isr == [nodeID]
                && (trouble != .failed || replica.failure != nil)
        }
    }

    /// The replicas that do not fetch: they would load their leaders, or join in-sync sets that they hold up.
    ///
    /// A member of a set goes on unless its disk hangs, since producers wait for it.
    private func withheldReplicas(now: Instant) -> Set<PartitionKey> {
        let isCutOff = pauseDetector.isWithdrawn || reconciler.disks.metadataTrouble == .hanging
        var withheld: Set<PartitionKey> = []
        for directory in reconciler.directories {
            let health = reconciler.disks.health(of: directory)
            guard isCutOff || health.trouble != nil || health.isOnProbation(at: now) else {
                continue
            }
            let (topics, isStuck) = (image.topics, isCutOff || health.trouble == .hanging)
            for replica in reconciler.share(of: directory, in: replicas.all) {
                let key = PartitionKey(replica)
                let members = topics[key.topic]?.partition(key.partition)?.isr ?? []
                if isStuck || !members.contains(nodeID) { withheld.insert(key) }
            }
        }
        return withheld
    }

    /// Gives up the lead of the quorum, if a majority of the voters has better disks.
    private func handOverQuorum() {
        guard let trouble = reconciler.disks.metadataTrouble, controller.isActive else { return }
        let voters = quorum.state.withLock { $0.node.voters.ids.map(\.rawValue) }
        let reports = controller.diskReports
        let able = voters.count { $0 != nodeID && reports[$0]?.isMetadataDoubtful != true }
        guard 2 * able > voters.count else { return }
        quorum.step(.appendRefused, mayWait: false)
        guard quorum.state.withLock({ $0.node.epochStart == nil }) else { return }
        quorumMakesWay(because: "the disk is \(trouble.rawValue)")
    }
}
