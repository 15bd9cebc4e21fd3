internal import ClusterBroker
internal import ClusterMetadata
internal import ClusterReplication
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

/// Calls that a disk refuses for the partitions of clients (ST3 to ST5).
extension ClusterWorld {
    func refuseCalls(of node: ClusterNode) {
        guard var random = refusals,
            let directory = recordDirectories.isEmpty ? nil : random.pick(recordDirectories)
        else { return }
        defer { refusals = random }
        guard random.happens(0.2) else { return }
        let count = random.number(in: 1..<4)
        let segment = node.disks.flatMap(\.files.keys).filter {
            $0.hasPrefix("\(directory)/") && $0.hasSuffix(".log")
        }.max()
        let refusal = random.pick([
            Refusal(of: [.list], with: .tooManyOpenFiles, suffix: directory, count: count),
            Refusal(of: [.list], with: .tooManyOpenFiles, suffix: directory, count: count),
            Refusal(of: [.sync], with: .inputOutput, suffix: segment ?? directory, count: 1),
        ])
        note("the disk of node \(node.index + 1) refuses \(refusal.suffix): \(refusal.error)")
        for disk in node.disks { disk.refuse(refusal) }
    }

    /// Starts the nodes again that have a log whose sync has failed, as their operator would.
    ///
    /// A journal that has met the failure waits for the next start too, also if the topic was deleted since.
    func restartFailedLogs() throws {
        let failed = nodes.filter { node in
            guard node.disks.contains(where: { $0.hasFailedSync }), let broker = node.broker else {
                return false
            }
            return broker.replicas.all.contains { !$0.status.isOnline }
                || broker.directories.journals.contains { $0.counts.failedSegments > 0 }
        }
        for node in failed {
            try wait("a log that has failed keeps the lead", breaking: "ST3") {
                !self.hindersSuccessor(node)
            }
        }
        for node in failed { crash(node, .kill) }
    }

    /// Whether a node leads with a log that is out of service, though that of a member of the in-sync set is not.
    private func hindersSuccessor(_ node: ClusterNode) -> Bool {
        guard let broker = node.life?.broker else { return false }
        return broker.replicas.all.contains { replica in
            let topic = replica.topicID
            let index = replica.partition.partition.rawValue
            guard !replica.status.isOnline,
                let partition = broker.image.topics[topic]?.anyPartition(index),
                partition.leader == broker.nodeID
            else { return false }
            return partition.isr.contains { id in
                self.node(withID: id)?.broker?.replica(of: topic, index)?.status.isOnline == true
            }
        }
    }
}
