internal import Cluster
internal import Configuration
internal import KafkaProtocol
internal import LogEngine
internal import Syscalls

/// Calls that a disk refuses for the partitions of clients (faults.md, ST3 to ST5).
extension ClusterWorld {
    func refuseCalls(of node: ClusterNode) {
        guard var random = refusals,
            let directory = recordDirectories.isEmpty ? nil : random.pick(recordDirectories)
        else { return }
        defer { refusals = random }
        guard random.happens(0.2) else { return }
        let count = random.number(in: 1..<4)
        let segment = node.disk.files.keys.filter {
            $0.hasPrefix("\(directory)/") && $0.hasSuffix(".log")
        }.max()
        let refusal = random.pick([
            Refusal(of: [.list], with: .tooManyOpenFiles, suffix: directory, count: count),
            Refusal(of: [.list], with: .tooManyOpenFiles, suffix: directory, count: count),
            Refusal(of: [.sync], with: .inputOutput, suffix: segment ?? directory, count: 1),
        ])
        note("the disk of node \(node.index + 1) refuses \(refusal.suffix): \(refusal.error)")
        node.disk.refuse(refusal)
    }

    /// Starts the nodes again that have a log whose sync has failed, as their operator would.
    ///
    /// Such a log leads no partition by then that another member of the in-sync set could lead.
    func restartFailedLogs() throws {
        for node in nodes where node.disk.hasFailedSync && !failedReplicas(of: node).isEmpty {
            try wait("a log that has failed keeps the lead", breaking: "ST3") {
                self.failedReplicas(of: node).allSatisfy {
                    $0.leader != node.configuration.nodeID || $0.isr.count == 1
                }
            }
            node.disk.crash(.kill)
            stop(node)
        }
    }

    /// The partitions of a node's replicas that are out of service.
    private func failedReplicas(of node: ClusterNode) -> [PartitionImage] {
        guard let broker = node.life?.broker else { return [] }
        return broker.replicas.all.filter { !$0.status.isOnline }.compactMap { replica in
            broker.image.topics[replica.topicID]?.partition(replica.partition.partition.rawValue)
        }
    }
}
