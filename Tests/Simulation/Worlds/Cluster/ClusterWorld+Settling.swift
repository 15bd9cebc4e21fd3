internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import ClusterRaft
internal import KafkaProtocol
internal import SimulationCore
internal import Syscalls

/// The end of a simulation, without faults.
extension ClusterWorld {
    /// Ends all faults, and checks that the cluster finds a controller and decides again.
    func settle() throws {
        note("all faults end")
        try recover()
        try settleBalance()
        // The request is sent once, so not to a clone or to a node that was removed.
        for machine in machines where !machine.isMember { stage.stopListening(machine.index) }
        let before = checkers.topics.present.count
        createTopic()
        try wait("a topic is not made") {
            self.checkers.topics.present.count > before && self.isSettled
        }
        try settleClients()
        try settleTier()
        try settleRenewedTopic()
        try settleTransactions()
        try settleGroups()
        try settleKeys()
        try settleSchemas()
        try settleLake()
        try settleQueue()
        if let diskless {
            try diskless.settle(self)
            return try settleRelays()
        }
        let own = ["__cluster_metadata-0", "\(TopicName.consumerOffsets)-0"]
        for directory in own + recordDirectories + transactionDirectories {
            var logs = EqualLogs(of: directory)
            try logs.check(nodes)
        }
    }

    func wait(
        _ currentProblem: @autoclosure () -> String, breaking statement: String = "RF1",
        seconds: Int = 60, until condition: () throws -> Bool
    ) throws {
        for _ in 0..<seconds * 10 {
            if try condition() { return }
            try pass(100)
        }
        throw Breach(statement, "\(currentProblem()): \(states)")
    }

    /// Whether all brokers take part, one of them decides, and all have the same image.
    var isSettled: Bool {
        let brokers = nodes.compactMap { $0.life?.broker }
        return brokers.count == nodes.count && brokers.allSatisfy(\.isServing)
            && brokers.count { $0.controller.isActive } == 1
            && brokers.allSatisfy { broker in
                broker.image.offset == brokers[0].image.offset
                    && broker.image.liveBrokers.count == brokerNodes.count
            }
    }

    /// All nodes in a line.
    private var states: String {
        nodes.map { node in
            guard let life = node.life else { return "\(node.name) does not run" }
            let quorum = life.broker.quorum.describe(now: life.wallTime)
            return
                "\(node.name): leader \(quorum.leaderID) of \(quorum.voters.map(\.id)) "
                + "epoch \(quorum.epoch.rawValue) committed \(quorum.highWatermark) image \(life.broker.image.offset)"
                + (life.broker.controller.isActive ? " decides" : "")
                + (life.broker.isServing ? " serves" : "")
                + (life.broker.failure.map { " \($0)" } ?? "")
        }.joined(separator: "; ")
    }
}
