internal import Bytes
internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import ClusterRaft
internal import ClusterReplication
internal import KafkaProtocol
internal import LogEngine
internal import Syscalls

/// OP1: when the faults end and enough intact replicas run, each partition gets its leader and all replicas back.
extension ClusterWorld {
    struct Partition {
        let name: TopicPartition
        let topicID: Uuid
        let state: PartitionImage
    }

    /// The newest image that a node has.
    var newestImage: MetadataImage? { images.max { $0.offset < $1.offset } }

    /// All partitions, as the newest image has them.
    var partitions: [Partition] {
        guard let image = newestImage else { return [] }
        return image.topics.all.sorted { $0.name < $1.name }.flatMap { topic in
            topic.allPartitions.enumerated().map { index, state in
                Partition(
                    name: TopicPartition(topic.name, Int32(index)), topicID: topic.id, state: state)
            }
        }
    }

    var activeController: ClusterNode? {
        nodes.first { $0.missed == nil && $0.broker?.controller.isActive == true }
    }

    /// The quorum as its leader knows it.
    var quorum: QuorumDescription? {
        activeController?.life.map { $0.broker.quorum.describe(now: $0.wallTime) }
    }

    /// Makes the active controller decide something, if there is one.
    func atController(_ decide: (Controller, Timestamp) -> Void) throws {
        guard let node = activeController, let life = node.life else { return }
        decide(life.broker.controller, life.wallTime)
        try follow(node, life)
    }

    /// Ends all faults, and waits until the cluster has got over them.
    func recover() throws {
        endFaults()
        if hadFaults {
            // Messages that are late arrive, and a controller that was paused learns that there is another one.
            try pass(2_000)
            try restartFailedLogs()
            hadFaults = false
        }
        try awaitHealth()
    }

    /// Waits until any one node can be lost.
    ///
    /// Partitions whose last copy the operator has lost get an unclean election.
    func awaitHealth() throws {
        var rounds = 0
        // A follower that was slow again and again is held out for up to five minutes.
        let seconds: Int = earlyChanges == nil ? 60 : 400
        try wait(ailment ?? "the cluster does not stay healthy", breaking: "OP1", seconds: seconds)
        {
            rounds = ailment == nil ? rounds + 1 : 0
            if rounds == 0, isSettled { try electAfterLosses() }
            // The controller spreads diskless leaders once a second.
            return rounds > (diskless == nil ? 2 : 14)
        }
    }

    private func electAfterLosses() throws {
        let lost = partitions.filter { !$0.state.hasLeader && losses.concern($0) }.map(\.name)
        guard !lost.isEmpty else { return }
        note("unclean elections in \(lost)")
        try atController { controller, now in
            _ = try? controller.elect(.unclean, in: lost, now: now)
        }
    }

    /// What is wrong; nil if nothing is.
    private var ailment: String? {
        guard isSettled, let quorum else { return "the cluster does not settle" }
        let voters = settings.namesVoters ? settings.founders : nodes.count
        guard quorum.voters.count == voters,
            quorum.voters.allSatisfy({ $0.endOffset >= quorum.highWatermark })
        else {
            return "a voter is missing or behind: \(quorum.voters.map { ($0.id, $0.endOffset) })"
        }
        for partition in partitions {
            let state = partition.state
            guard state.hasLeader, state.isr.count == state.replicas.count,
                state.adding.isEmpty, state.removing.isEmpty,
                state.diskless == nil
                    || state.diskless?.successor == nil
                        && leader(of: partition.name)?.awaitsReplay == false,
                state.replicas.allSatisfy({
                    node(withID: $0)?.status(of: partition)?.isOnline == true
                })
            else {
                let ends = state.replicas.map { id in
                    node(withID: id)?.status(of: partition).map {
                        $0.isOnline ? "\($0.endOffset)" : "offline"
                    } ?? "none"
                }
                return
                    "\(partition.name) has the leader \(state.leader) and in sync \(state.isr) of "
                    + "\(state.replicas), whose logs end at \(ends)"
                    + (state.diskless.map { ", \($0.spans), lost: \($0.lostObject as Any)" } ?? "")
            }
        }
        return nil
    }
}

extension ClusterNode {
    /// How this node's replica of a partition stands; nil without one.
    func status(of partition: ClusterWorld.Partition) -> Replica.Status? {
        broker?.replica(of: partition.topicID, partition.name.partition.rawValue)?.status
    }
}
