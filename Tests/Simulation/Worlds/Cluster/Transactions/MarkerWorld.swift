internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import ClusterTransactions
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import Syscalls

/// Three nodes with only transactional producers, most of which keep their epoch as librdkafka does.
///
/// Their partitions move and change leaders all the time, their connections break, and markers have ``Races``. Some
/// leaders learn late that they were replaced. Two seeds in three also have the faults of a ``ClusterWorld``.
package final class MarkerWorld: SeededWorld {
    private let world: ClusterWorld
    private let hasFaults: Bool
    private var lateLeaderCount: Int = 0

    /// Long enough for an abort and a new transaction, and shorter than a voter waits for its leader.
    private static let lateMs: Int64 = 1200

    package var trace: [String] { world.trace }

    package var eventCounts: [String: Int] {
        let checkers = world.transactions?.checkers
        return [
            "commits": checkers?.outcomes.committed ?? 0, "aborts": checkers?.outcomes.aborted ?? 0,
            "reused sequences": checkers?.reusedSequenceCount ?? 0,
            "late leaders": lateLeaderCount,
        ]
    }

    package init(seed: UInt64) throws {
        world = try ClusterWorld(seed: seed, isSmall: true)
        world.hasTransactions = true
        hasFaults = seed % 3 != 0
    }

    package func run(steps: Int) throws {
        let races = Races(
            slowRequests: world.random.pick([0, 0.3]), slowAnswers: world.random.pick([0, 0.3]),
            strayRequests: world.random.pick([0, 0.2]), slowRounds: world.random.pick([0, 0.5]))
        world.note("\(races)")
        world.stage.state.withLock { $0.races = races }
        let clients = try begin()
        world.hadFaults = true
        for _ in 0..<steps {
            for _ in 0..<world.random.number(in: 1..<12) {
                try world.pass(25)
                try takeFromCoordinator(world.random.pick(clients.topics.partitions))
                try replaceLeadersUnnoticed()
                loseAnswersToBatches()
            }
            if hasFaults, world.random.happens(0.5) { world.causeFaults() }
            try world.continueTransactions()
            try move(world.random.pick(clients.topics.partitions))
            for producer in world.transactions?.producers ?? [] where world.random.happens(0.3) {
                producer.disconnect()
            }
        }
        world.note("all faults end")
        world.stage.state.withLock { $0.races = Races() }
        try world.recover()
        try world.settleTransactions()
    }

    private func begin() throws -> TransactionClients {
        let topic = NewTopic(name: TransactionTopics.name, partitionCount: 2, replicationFactor: 2)
        let source = NewTopic(name: SharedTopic.name, partitionCount: 1, replicationFactor: 1)
        try world.wait("transactions do not begin") {
            guard world.isSettled else { return false }
            try world.create(topic)
            try world.create(source, and: TopicName.consumerOffsets)
            try world.continueTransactions()
            return world.transactions != nil
        }
        guard let clients = world.transactions else { throw Breach("RF1", "there are no clients") }
        return clients
    }

    /// Breaks connections on which a batch is unanswered, so that its producer may abort while the batch is stored.
    private func loseAnswersToBatches() {
        for producer in world.transactions?.producers ?? []
        where producer.isProducing && world.random.happens(0.3) {
            producer.disconnect()
        }
    }

    /// Takes each partition with a lost answer from its leader, which learns that only after the abort that follows.
    private func replaceLeadersUnnoticed() throws {
        var delays: [Int: Int64] = [:]
        for producer in world.transactions?.producers ?? [] {
            guard let partition = producer.unanswered.take(), let state = state(of: partition),
                state.isr.count > 1, let leader = world.node(withID: state.leader),
                leader !== world.activeController
            else { continue }
            lateLeaderCount += 1
            delays[leader.index] = Self.lateMs
            try move(partition, to: state.isr.filter { $0 != state.leader } + [state.leader])
        }
        world.stage.state.withLock { [delays] in $0.metadataDelaysMs = delays }
    }

    private func state(of partition: TopicPartition) -> PartitionImage? {
        world.newestImage?.topics[partition.topic]?.partition(partition.partition.rawValue)
    }

    /// Gives a partition other replicas or another order of them, and lets the first one lead.
    private func move(_ partition: TopicPartition) throws {
        let first = world.random.number(in: 0..<3)
        let replicas = [first, (first + world.random.number(in: 1..<3)) % 3].map { Int32($0 + 1) }
        try move(partition, to: replicas)
    }

    /// Sometimes takes a partition from its leader while that has markers to write, which chance alone would hardly do.
    private func takeFromCoordinator(_ partition: TopicPartition) throws {
        guard let state = state(of: partition), state.isr.count > 1,
            let coordinator = world.node(withID: state.leader)?.broker?.transactions,
            coordinator.all.contains(where: \.isEnding), world.random.happens(0.2)
        else { return }
        try move(partition, to: state.isr.filter { $0 != state.leader })
    }

    private func move(_ partition: TopicPartition, to replicas: [Int32]) throws {
        world.note("\(partition) moves to \(replicas)")
        try world.atController { controller, now in
            _ = try? controller.reassign([.init(partition, to: replicas)], now: now)
            _ = try? controller.elect(.preferred, in: [partition], now: now)
        }
    }
}
