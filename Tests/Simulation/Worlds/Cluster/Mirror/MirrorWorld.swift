internal import Bytes
internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import ClusterPeers
internal import ClusterReplication
internal import Configuration
internal import KafkaClient
internal import KafkaMessages
internal import KafkaProtocol
internal import LogEngine
internal import Mirroring
internal import QuorumSimulation
internal import SimulationCore
internal import Syscalls

/// Three nodes with the faults of a ``ClusterWorld``, whose leaders copy a topic from another cluster until it is opened.
///
/// The producers of the other cluster take the ids of this one's, and leave transactions open. When the topic is opened,
/// a leader is often cut off from the controller or paused. Every fourth seed has a diskless topic. In partition 1, the
/// other cluster deletes records before they are copied; the copy deletes them late, or when it has to.
package final class MirrorWorld: SeededWorld {
    private let world: ClusterWorld
    private var sources: [SourcePartition] = [SourcePartition(), SourcePartition()]
    private var producers: [MovedProducer] = []

    private static let name: String = "copy"

    package var trace: [String] { world.trace }

    package init(seed: UInt64) throws {
        world = try ClusterWorld(seed: seed, isSmall: true, isDiskless: seed % 4 == 3)
    }

    package func run(steps: Int) throws {
        let (topic, coordinators): (SharedTopic, SharedTopic) = try createTopics()
        for number in 0..<6 {
            let producer: MovedProducer = MovedProducer(
                "moved\(number)", isTransactional: number % 3 == 0, to: Int32(number % 2),
                of: topic, coordinators: coordinators, checkers: world.checkers.records,
                on: world.stage)
            producers.append(producer)
            // The first ones run before the copy, and the last ones begin at about its end.
            world.stage.later(within: 0..<1 + number * number * 300_000) { producer.proceed() }
        }
        world.hadFaults = true
        for _ in 0..<steps / 2 {
            try takeStep()
            writeToSources()
            try copy(to: topic)
        }
        try heal()
        try world.wait("the copy does not catch up") { try copy(to: topic) }
        try checkOpenTransactions()
        try finish(topic)
        for _ in 0..<steps / 2 { try takeStep() }
        try settle(topic)
    }

    private func createTopics() throws -> (SharedTopic, SharedTopic) {
        let compaction = world.random.happens(0.3) ? ClusterWorld.compactionConfigs : []
        let tier = world.tierConfigs.filter { compaction.isEmpty || $0.name != "segment.ms" }
        let new: NewTopic = NewTopic(
            name: Self.name, partitionCount: 2, replicationFactor: SharedTopic.copies,
            configs: [("strom.mirror", "true")] + compaction + tier)
        let names: [String] = [Self.name, TopicName.transactionState]
        var topics: [SharedTopic] = []
        try world.wait("the topics are not made") {
            guard world.isSettled, let image = world.newestImage else { return false }
            try world.create(new, and: names[1])
            topics = names.filter { image.topics[$0] != nil }.map {
                SharedTopic($0, in: image, minInsyncReplicas: 1)
            }
            return topics.count == 2
        }
        return (topics[0], topics[1])
    }

    private func takeStep() throws {
        try world.pass(world.random.number(in: 10..<600))
        world.causeFaults()
        try world.diskless?.takeStep(in: world)
    }

    // MARK: Copying

    private func writeToSources() {
        let now: Int64 = world.stage.wallTime(at: 0).rawValue
        // Brokers give out ids in blocks of a thousand, so these also meet producers that begin later.
        let ids: [ProducerID] =
            producers.compactMap(\.id) + [0, 1, 1000, 1001, 2000].map { ProducerID(rawValue: $0) }
        for index in sources.indices {
            for _ in 0..<world.random.number(in: 0..<6) {
                sources[index].write(as: world.random.pick(ids), now: now, &world.random)
            }
        }
        if world.random.happens(0.3) { sources[1].purge(&world.random) }
    }

    /// Lets each leader append what it lacks, as its copier does, and returns whether all of it is committed.
    @discardableResult
    private func copy(to topic: SharedTopic) throws -> Bool {
        var copied: Set<Int32> = []
        for node in world.nodes where node.missed == nil {
            guard let life = node.life else { continue }
            for partition in topic.partitions {
                guard let replica = life.broker.replica(of: topic.id, partition) else { continue }
                let (source, status) = (sources[Int(partition)], replica.status)
                guard status.isLeader else { continue }
                if status.highWatermark == source.end { copied.insert(partition) }
                let start: Offset = max(status.endOffset, source.start)
                let spared: Set<ProducerID> = sparedProducers(of: replica, in: Int(partition))
                if !spared.isEmpty || world.random.happens(0.1) {
                    _ = try? life.broker.checkpoints.deleteRecords(
                        of: replica, before: min(source.start, status.highWatermark),
                        followsSource: true)
                }
                var buffer: ByteBuffer = ByteBuffer()
                for batch in source.batches where batch.offset >= start {
                    buffer.append(unsafe batch.bytes.span.bytes)
                }
                var frame: MutableRawSpan = buffer.mutableBytes
                try? replica.append(
                    mirrored: &frame, at: 0..<frame.byteCount, from: start, sparing: spared,
                    in: status.leaderEpoch, now: life.wallTime)
            }
            try world.follow(node, life)
        }
        return copied.count == sources.count
    }

    /// The open transactions that a later marker ends, if the deleted offsets are too few to abort them all.
    ///
    /// If that does not suffice, the copy waits, and the producers of the other cluster go on.
    private func sparedProducers(of replica: Replica, in partition: Int) -> Set<ProducerID> {
        let source: SourcePartition = sources[partition]
        let room: Int = replica.status.endOffset.distance(to: source.start)
        let open: Set<ProducerID> = openProducers(of: replica)
        guard room > 0, open.count > room else { return [] }
        let spared: Set<ProducerID> = open.intersection(
            source.batches.filter { $0.offset >= source.start }.map(\.producer))
        if open.count - spared.count > room, let silent = source.open.subtracting(spared).min() {
            sources[partition].write(
                as: silent, now: world.stage.wallTime(at: 0).rawValue, &world.random)
        }
        return spared
    }

    private func openProducers(of replica: Replica) -> Set<ProducerID> {
        Set(((try? replica.producers()) ?? []).filter { $0.transactionStart != nil }.map(\.id))
    }

    /// Checks that a complete copy has no transaction open that has ended in the other cluster (MI3).
    private func checkOpenTransactions() throws {
        for (index, source) in sources.enumerated() {
            guard let leader = world.leader(of: TopicPartition(Self.name, Int32(index))),
                leader.status.endOffset == source.end
            else { continue }
            try hold(
                "MI3", openProducers(of: leader).isSubset(of: source.open),
                "a transaction of partition \(index) has lost its marker")
        }
    }

    // MARK: Opening

    /// Does what `strom mirror finish` does, and checks that its work is done when it ends (MI2).
    private func finish(_ topic: SharedTopic) throws {
        delayMetadata(ofLeaderIn: topic)
        let healsAt: Int64 = world.stage.now + Int64(world.random.number(in: 0..<5_000_000))
        try world.wait("the topic is not opened", breaking: "MI2") {
            if world.stage.now < healsAt { world.causeFaults() } else { try heal() }
            return try removeSetting() && firstClosed(in: topic) == nil
        }
        world.note("the topic is open")
        for partition in topic.partitions {
            let replicas = world.nodes.compactMap { $0.broker?.replica(of: topic.id, partition) }
            let newest: LeaderEpoch? = replicas.map(\.leaderEpoch).max()
            for replica in replicas where replica.status.isLeader && replica.leaderEpoch == newest {
                try hold(
                    "MI2", !replica.configuration.definition.isMirror,
                    "\(partition) refuses producers")
                let starts = ((try? replica.producers()) ?? []).compactMap(\.transactionStart)
                try hold(
                    "MI2", starts.allSatisfy { $0 >= sources[Int(partition)].end },
                    "a copied transaction is open in partition \(partition)")
            }
        }
    }

    private func heal() throws {
        world.endFaults()
        try world.restartFailedLogs()
    }

    private func delayMetadata(ofLeaderIn topic: SharedTopic) {
        guard let controller = world.activeController,
            let id = world.newestImage?.topics[topic.id]?.partition(0)?.leader,
            let leader = world.node(withID: id), leader !== controller
        else { return }
        world.note("the metadata of \(leader.name) is late")
        guard world.random.happens(0.7) else { return world.pause(leader) }
        world.stage.state.withLock { $0.network.cut(from: controller.index, to: leader.index) }
    }

    private func removeSetting() throws -> Bool {
        var setting = IncrementalAlterConfigsRequest.Resources.Configs()
        setting.name = "strom.mirror"
        setting.configOperation = 1
        var resource = IncrementalAlterConfigsRequest.Resources()
        resource.resourceType = 2
        resource.resourceName = Self.name
        resource.configs = [setting]
        var request: IncrementalAlterConfigsRequest = IncrementalAlterConfigsRequest()
        request.resources = [resource]
        return try ask(request, of: world.random.pick(world.nodes))?.responses[0].errorCode == 0
    }

    private func firstClosed(in topic: SharedTopic) throws -> PartitionName? {
        var opening = MirrorOpening(of: topic.partitions.map { PartitionName(Self.name, $0) })
        for node in world.nodes {
            if let response = try ask(opening.request, of: node) { opening.note(response) }
        }
        return opening.firstClosed
    }

    /// Lets time pass until a node has answered; nil if it does not.
    private func ask<Request: RequestMessage>(
        _ request: Request, of node: ClusterNode
    ) throws -> Request.Response? {
        let answers: Answers<Request.Response> = Answers()
        let address: PeerAddress = PeerAddress(host: node.address.host, port: node.address.port)
        world.stage.request(request, to: address, timeoutMs: 500) { answers.all.append($0) }
        while answers.all.isEmpty { try world.pass(5) }
        return answers.all[0]
    }

    /// All of it runs in the world's one thread.
    private final class Answers<Response>: @unchecked Sendable {
        var all: [Response?] = []
    }

    // MARK: The end

    /// Checks that readers get exactly the committed records of both clusters, where they were acknowledged (MI1).
    private func settle(_ topic: SharedTopic) throws {
        world.note("all faults end")
        for producer in producers { producer.stop() }
        try world.recover()
        try world.wait("a producer gets no record in", breaking: "MI1") {
            producers.allSatisfy(\.isDone)
        }
        for partition in topic.partitions {
            var read: [String: Offset] = [:]
            try world.wait("partition \(partition) does not become stable", breaking: "TX4") {
                guard let leader = world.leader(of: TopicPartition(Self.name, partition)),
                    leader.status.lastStableOffset == leader.status.endOffset,
                    let records = try? NewestRecords(of: leader)
                else { return false }
                read = records.byKey.mapValues(\.offset)
                return true
            }
            let own: [MovedProducer] = producers.filter { $0.partition == partition }
            let expected: [String: Offset] = own.reduce(sources[Int(partition)].committed) {
                $0.merging($1.committed) { $1 }
            }
            let start: Offset = sources[Int(partition)].start
            for (key, offset) in expected where offset >= start && read[key] != offset {
                throw Breach(
                    "MI1", "\(key) was acknowledged at \(offset), and is at \(read[key] as Any)")
            }
            for key in read.keys
            where expected[key] == nil && !own.contains(where: { $0.undecided.contains(key) }) {
                throw Breach("TX1", "\(key) was not committed, and is read")
            }
        }
        try world.diskless?.settle(world)
    }
}
