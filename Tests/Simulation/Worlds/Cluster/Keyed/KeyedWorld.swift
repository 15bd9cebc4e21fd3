internal import Bytes
internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import ClusterRaft
internal import ClusterReplication
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

/// Three nodes with the faults of a ``ClusterWorld`` and one compacted topic, which has an index, an upsert table and its
/// histories.
///
/// Nodes also lose their indexes. Every third seed elects a leader that lacks committed records, and every second one
/// partitions the table.
package final class KeyedWorld: SeededWorld {
    private let world: ClusterWorld
    private let lookups: LookupChecker
    private let isUnclean: Bool
    private let isPartitioned: Bool
    private var writers: [SimulatedKeyWriter] = []

    private static let name: String = "keyed"

    package var trace: [String] { world.trace }

    package init(seed: UInt64, isDiskless: Bool = false) throws {
        world = try ClusterWorld(seed: seed, hasLake: true, isSmall: true, isDiskless: isDiskless)
        lookups = LookupChecker(reportingTo: world.checkers.records)
        isUnclean = seed % 3 == 0 && !isDiskless
        isPartitioned = seed % 2 == 0
    }

    package func run(steps: Int) throws {
        let topic = try begin()
        if isUnclean { try electUncleanly(in: topic) }
        world.hadFaults = true
        for _ in 0..<steps {
            try world.pass(world.random.number(in: 10..<600))
            world.causeFaults()
            try world.diskless?.takeStep(in: world)
            try world.changeLake()
            if isPartitioned { try world.changePartitioning(of: Self.name) }
            if world.random.happens(0.08) { loseIndex(of: world.random.pick(world.nodes)) }
            if world.random.happens(0.2) { damageCache(of: world.random.pick(world.nodes)) }
            try lookUp(in: topic)
        }
        try settle(topic)
    }

    private func begin() throws -> SharedTopic {
        let own: [(name: String, value: String?)] = [
            ("strom.index", "key,headers.tag"), ("unclean.leader.election.enable", "\(isUnclean)"),
        ]
        let tier = world.tierConfigs.filter { $0.name != "segment.ms" }
        let new = NewTopic(
            name: Self.name, partitionCount: 2, replicationFactor: isUnclean ? 2 : 3,
            configs: own + ClusterWorld.compactionConfigs + tier
                + world.upsertConfigs(isPartitioned: isPartitioned))
        let names = [Self.name, TopicName.transactionState]
        var topics: [SharedTopic] = []
        try world.wait("the topics are not made") {
            guard world.isSettled, let image = world.newestImage else { return false }
            try world.create(new, and: names[1])
            topics = names.filter { image.topics[$0] != nil }.map {
                SharedTopic($0, in: image, minInsyncReplicas: 1)
            }
            return topics.count == 2
        }
        writers = topics[0].partitions.map {
            SimulatedKeyWriter(
                of: topics[0], partition: $0, coordinators: topics[1], hasHeaders: true,
                on: world.stage)
        }
        for writer in writers { writer.begin() }
        return topics[0]
    }

    /// The leader of partition 0 commits records alone, and is then replaced by its follower.
    private func electUncleanly(in topic: SharedTopic) throws {
        var state: PartitionImage? { world.newestImage?.topics[topic.id]?.partition(0) }
        world.electionLosses = zip(topic.partitions, writers).map {
            ElectionLosses(in: $0, of: topic.id, by: $1)
        }
        try world.pass(world.random.number(in: 100..<1500))
        // A quorum of two would stop with the first kill.
        try world.wait("a node does not become a voter") {
            world.nodes.compactMap(\.life).allSatisfy {
                $0.broker.quorum.describe(now: $0.wallTime).voters.count == 3
            }
        }
        guard let first = state, let leader = world.node(withID: first.leader),
            let follower = world.nodes.first(where: {
                $0 !== leader && first.replicas.contains($0.id)
            })
        else { return }
        follower.isKeptOff = true
        world.crash(follower, .kill)
        try world.wait("the follower stays in sync") { state?.isr.count == 1 }
        try world.pass(world.random.number(in: 100..<2500))
        if world.random.happens(0.5) { try compactAndInterrupt(leader, topic) }
        leader.isKeptOff = true
        follower.isKeptOff = false
        follower.restartsAt = 0
        world.crash(leader, .kill)
        try world.wait("no unclean leader is elected") {
            try elect(.unclean)
            return state?.leader == follower.id
        }
        leader.isKeptOff = false
        leader.restartsAt = 0
    }

    /// Lets the leader compact by records that it alone has, and ends its process during a round or right after it.
    private func compactAndInterrupt(_ leader: ClusterNode, _ topic: SharedTopic) throws {
        guard let life = leader.life, let replica = life.broker.replica(of: topic.id, 0)
        else { return }
        replica.checkpoint()
        var steps: Int = world.random.number(in: 0..<200)
        world.note("\(leader.name) compacts for \(steps) steps")
        _ = replica.compact(
            now: life.wallTime, within: CompactionLimits(tableBytes: 1 << 16, tableLoad: 0.9)
        ) {
            .zero
        } progress: { _ in
            steps -= 1
            return steps >= 0
        }
    }

    private func elect(_ kind: Election) throws {
        try world.atController { controller, now in
            _ = try? controller.elect(
                kind, in: [TopicPartition(Self.name, 0), TopicPartition(Self.name, 1)], now: now)
        }
    }

    private func loseIndex(of node: ClusterNode) {
        world.crash(node, .kill)
        let folder = world.random.pick(["key-index", ClusterWorld.tableIndexFolder])
        let isRemoved = world.random.happens(0.5)
        world.note("\(folder) of \(node.name) is \(isRemoved ? "removed" : "damaged")")
        for disk in node.disks {
            disk.restart()
            if isRemoved { try? disk.removeTree(folder) }
            for path in disk.files.keys.sorted() where path.hasPrefix(folder) {
                disk.corrupt(path) { if !$0.isEmpty { $0[$0.count / 2] ^= 1 } }
            }
        }
    }

    /// Flips a bit of the index's cache while its broker runs, or moves its entries to the places of others.
    private func damageCache(of node: ClusterNode) {
        let (place, isFlip) = (world.random.number(in: 0..<1024), world.random.happens(0.5))
        for disk in node.disks {
            for path in disk.files.keys where path.hasSuffix("/values.cache") {
                disk.corrupt(path) { bytes in
                    guard bytes.count > 256 else { return }
                    if isFlip {
                        bytes[place % bytes.count] ^= 1
                    } else {
                        bytes = Array(bytes[256...] + bytes[..<256])
                    }
                }
            }
        }
    }

    private func lookUp(in topic: SharedTopic) throws {
        let tag = UInt8(world.random.number(in: 0..<3))
        for node in world.nodes where node.missed == nil {
            guard let life = node.life else { continue }
            for (partition, writer) in zip(topic.partitions, writers) {
                guard let replica = life.broker.replica(of: topic.id, partition),
                    replica.status.isLeader
                else { continue }
                lookups.ask(life, about: replica, keysBelow: writer.keyLimit, tag: tag)
            }
            try world.follow(node, life)
        }
    }

    /// The first leaders lead again, so an index is asked whose log was cut.
    private func settle(_ topic: SharedTopic) throws {
        world.note("all faults end")
        for writer in writers { writer.stop() }
        try world.recover()
        try elect(.preferred)
        var (leaders, quietRounds): ([Replica], Int) = ([], 0)
        try world.wait("the topic does not come to rest") {
            leaders = leadingReplicas(of: topic)
            let isQuiet =
                writers.allSatisfy(\.isDone) && leaders.count == 2 && world.hasEqualCopies(topic)
            quietRounds = isQuiet ? quietRounds + 1 : 0
            return quietRounds > 2
                && leaders.map(\.status).allSatisfy { $0.lastStableOffset == $0.endOffset }
        }
        for partition in topic.partitions {
            let replicas: [(node: Int32, replica: Replica)] = world.nodes.compactMap { node in
                node.broker?.replica(of: topic.id, partition).map { (node.id, $0) }
            }
            try world.wait("a replica cannot read the tier") {
                replicas.allSatisfy { (try? NewestRecords(of: $0.replica)) != nil }
            }
            try EqualKeys.check(replicas)
        }
        lookups.compared = []
        var logs: [NewestRecords] = []
        try world.wait("a leader answers no look-up", breaking: "IX2") {
            try lookUp(in: topic)
            // A diskless leader finds a stray fence only with its next upload, and its successor has a new replica.
            leaders = leadingReplicas(of: topic)
            logs = leaders.compactMap { try? NewestRecords(of: $0) }
            return lookups.compared.count == 2 && logs.count == 2
        }
        try hold(
            "TX1", logs.allSatisfy { $0.aborted == nil },
            "an aborted record is served as committed")
        let ends = leaders.map(\.status.endOffset.rawValue)
        world.note("\(lookups.keyCount) keys were looked up, and the logs end at \(ends)")
        let rows = logs.map { log in
            log.byKey.compactMapValues { newest in
                newest.value.map { (offset: newest.offset, value: $0) }
            }
        }
        try world.settleUpserts(of: topic, rows: rows, wasPartitioned: isPartitioned)
        try world.diskless?.settle(world)
    }

    private func leadingReplicas(of topic: SharedTopic) -> [Replica] {
        topic.partitions.flatMap { partition in
            world.nodes.compactMap { $0.life?.broker.replica(of: topic.id, partition) }.filter(
                \.status.isLeader)
        }
    }
}
