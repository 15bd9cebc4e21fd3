internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import ClusterPeers
internal import Configuration
internal import KafkaProtocol
internal import SimulationCore

/// The topics and the clients that meet one fault of a ``PauseWorld``, and what must have become of their records.
final class Trial {
    /// The node that the fault befalls.
    let victim: ClusterNode
    /// The other two nodes with replicas.
    let leader: ClusterNode
    let third: ClusterNode
    /// Its partitions are led by ``victim``, ``leader`` and ``third``; the clients of the last two can be nudged.
    let usual: SharedTopic
    /// The victim leads all its partitions, which are written with acks=1 and acks=0.
    private let hasty: SharedTopic
    /// The topics whose in-sync sets are at their floor, though they allow unclean elections.
    private let tight: [SharedTopic]
    private let world: ClusterWorld
    private var clients: [DirectClient] = []
    /// The writer that begins at about the time of the fault, so that its partition may get no mark.
    private var latecomer: DirectClient?

    init(_ number: Int, in world: ClusterWorld, _ random: inout SeededGenerator) throws {
        self.world = world
        let nodes: [ClusterNode] = world.brokerNodes.shuffled(using: &random)
        victim = nodes[0]
        leader = nodes[1]
        third = nodes[2]
        func create(_ kind: String, minimum: Int, _ places: [[Int]]) throws -> SharedTopic {
            let name: String = "\(kind)\(number)"
            try world.create(
                NewTopic(
                    name: name,
                    assignments: places.enumerated().map { (Int32($0), $1.map { nodes[$0].id }) },
                    configs: [
                        ("min.insync.replicas", "\(minimum)"),
                        ("unclean.leader.election.enable", "true"),
                    ]))
            try world.wait("\(name) is not made") {
                world.images.allSatisfy { $0.topics[name] != nil }
            }
            return SharedTopic(name, in: world.images[0], minInsyncReplicas: minimum)
        }
        let minimum: Int = world.minInsyncReplicas
        usual = try create("usual", minimum: minimum, [[0, 1, 2], [1, 0, 2], [2, 0, 1]])
        hasty = try create("hasty", minimum: minimum, [[0, 1, 2], [0, 2, 1], [0, 1, 2]])
        tight = [
            random.happens(0.5)
                ? try create("strict", minimum: 3, [[1, 0, 2], [0, 1, 2]])
                : try create("pair", minimum: 1, [[1, 0], [0, 1]]),
            try create("single", minimum: 1, [[0]]),
        ]
    }

    func states(of topic: SharedTopic) -> [PartitionImage] {
        world.newestImage?.topics[topic.id].map { Array($0.allPartitions) } ?? []
    }

    /// The leaders of all partitions that have more than one replica.
    var leaders: [Int32] { [usual, hasty, tight[0]].flatMap(states).map(\.leader) }

    // MARK: Clients

    /// How many records each writer with acks=1 has had acknowledged.
    var leaderAckCounts: [Int] {
        clients.filter { $0.work == .writes(acks: 1) }.map(\.acknowledged.count)
    }

    /// The client whose records wait for the victim as a follower.
    var writer: DirectClient? { clients.first }

    /// Begins only ``writer``.
    func beginWriter() { add(.writes(acks: -1), usual, 1, at: leader, "librdkafka 2.3.0") }

    /// Begins a client whose records wait for the victim's followers.
    func beginWriterAtVictim() -> DirectClient { add(.writes(acks: -1), usual, 0, at: victim) }

    func beginClients(lateMs: Int) {
        beginWriter()
        add(.writes(acks: -1, isIdempotent: true), usual, 1, at: leader, "librdkafka 2.3.0")
        add(.reads, usual, 1, at: leader, "apache-kafka-java 4.2.1")
        add(.writes(acks: -1), usual, 2, at: third, "librdkafka 2.16.0")
        add(.writes(acks: 0, isIdempotent: true), usual, 2, at: third, "librdkafka 2.3.0")
        add(.writes(acks: -1), tight[0], 0, at: leader)
        add(.writes(acks: -1), tight[1], 0, at: victim)
        add(.writes(acks: 1), hasty, 0, at: victim)
        add(.writes(acks: 0), hasty, 1, at: victim)
        latecomer = add(.writes(acks: 1), hasty, 2, at: victim, afterMs: lateMs)
    }

    @discardableResult
    private func add(
        _ work: DirectClient.Work, _ topic: SharedTopic, _ partition: Int32, at node: ClusterNode,
        _ software: String = "simulation 1", afterMs: Int = 100
    ) -> DirectClient {
        let client: DirectClient = DirectClient(
            clients.count, work, of: topic, partition, software: software,
            at: PeerAddress(host: node.address.host, port: node.address.port), on: world.stage)
        clients.append(client)
        world.stage.later(Int64(afterMs) * 1_000) { client.proceed() }
        return client
    }

    func stopClients() throws {
        for client in clients { client.stop() }
        try world.wait("a client gets no answer") { clients.allSatisfy(\.isDone) }
    }

    // MARK: Checks

    /// Checks the records once the cluster has recovered.
    ///
    /// - Returns: how often the events of interest have happened.
    func check() throws -> [String: Int] {
        guard let changes = world.earlyChanges else { return [:] }
        var events: [String: Int] = [:]
        for client in clients {
            let state: PartitionImage = states(of: client.topic)[Int(client.partition)]
            guard let process = world.node(withID: state.leader)?.life else {
                throw Breach("OP1", "\(client.name) has no leader")
            }
            let stored: [Int] = try client.numbers(in: process)
            let lost: Set<Int> = Set(client.acknowledged).subtracting(stored)
            let lostNothing: String = "\(client.name) has lost \(lost.sorted())"
            if changes.allowance == .nothing { try checkUndisturbed(client, stored, "PA11") }
            if client.topic.id != hasty.id {
                try hold("R2", lost.isEmpty, lostNothing)
                guard client.topic.id == usual.id, state.leaderEpoch.rawValue == 0,
                    changes.allowance != .everything
                else { continue }
                try checkUndisturbed(client, stored, "PA8")
                try hold(
                    "PA8", client.nudgeCount <= changes.moveCount,
                    "\(client.name) has had \(client.nudgeCount) nudges for \(changes.moveCount) failovers"
                )
                events["nudges", default: 0] += client.nudgeCount
            } else if !changes.hasSessionEnded {
                try hold("PA2", lost.isEmpty, lostNothing)
                if client !== latecomer || state.leaderEpoch.rawValue == 0 {
                    try checkUndisturbed(client, stored, "PA2")
                } else {
                    events["leaders without a mark", default: 0] += 1
                }
            }
        }
        for client in clients { client.close() }
        return events
    }

    private func checkUndisturbed(_ client: DirectClient, _ stored: [Int], _ statement: String)
        throws(Breach)
    {
        try hold(statement, client.failure == nil, "\(client.name) fails: \(client.failure ?? "")")
        try hold(
            statement, stored == Array(0..<client.count),
            "\(client.name) has sent \(client.count) numbers, and the log has \(stored)")
    }
}
