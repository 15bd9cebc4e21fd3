internal import ClusterController
internal import ClusterMetadata
internal import LogEngine
internal import SimulationCore
internal import StorageSimulation

/// Work for the balancer, and BA2.
extension ClusterWorld {
    /// Crowds the nodes that hold a partition of the clients, so that checked records move too.
    func disturbBalance() throws {
        guard checkers.balance != nil, random.happens(0.15),
            let crowded = partitions.first(where: { $0.name.topic == SharedTopic.name })?.state
                .staying
        else { return }
        topicCount += 1
        note("t\(topicCount) crowds \(crowded)")
        try create(NewTopic(name: "t\(topicCount)", assignments: (0..<3).map { ($0, crowded) }))
    }

    /// Loses a node until it is replaced, and brings it back; the controller crashes while it is filled.
    func settleBalance() throws {
        guard checkers.balance != nil else { return }
        try awaitClients()
        try create(NewTopic(name: "wide", partitionCount: 10, replicationFactor: 2))
        try awaitRest()
        let lost = random.pick(nodes)
        lost.isKeptOff = true
        crash(lost, .powerLoss)
        try wait("\(lost.name) is not replaced", breaking: "BA2") {
            partitions.allSatisfy {
                $0.state.replicas == [lost.id] || !$0.state.replicas.contains(lost.id)
            }
        }
        lost.isKeptOff = false
        for _ in 0..<10_000 where newestImage?.brokers[lost.id]?.isUsable != true || !isBalancing {
            try pass(2)
        }
        if let activeController { crash(activeController, .kill) }
        try awaitRest()
        let counts = nodes.map { node in partitions.count { $0.state.replicas.contains(node.id) } }
        let mean = counts.reduce(0, +) / counts.count
        try hold(
            "BA2", counts.allSatisfy { abs($0 - mean) <= 2 + mean / 10 },
            "the nodes have \(counts) replicas")
    }

    private var isBalancing: Bool {
        newestImage.map { !BalancerMoves(in: $0).targets.isEmpty } ?? false
    }

    /// Waits until no partition has changed for twice the time that the balancer takes to act.
    private func awaitRest() throws {
        try awaitHealth()
        var last: [[Int32]] = []
        var rounds = 0
        try wait("the balancer does not come to rest", breaking: "BA2") {
            let places = partitions.map { $0.state.replicas + [$0.state.leader] }
            rounds = places == last && !isBalancing ? rounds + 1 : 0
            last = places
            return rounds > 40
        }
    }
}
