import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls
import Testing

@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct Controller_WalsTests {
    private let world: MemberWorld

    init() throws {
        var configuration = BrokerConfiguration()
        configuration.layers = BrokerLayers(given: ["strom.tier": "file:///tier"])
        configuration.diskless.isDefault = true
        world = try MemberWorld(brokers: 1...2, configuration: configuration)
    }

    private func create(_ name: String, _ count: Int32, _ configs: [(String, String?)] = []) throws
    {
        let topic = NewTopic(
            name: name, partitionCount: count, replicationFactor: 3, configs: configs)
        _ = try world.controller.createTopics([topic], now: world.now).value[0].result.get()
    }

    /// Returns the request by which the present leader resigns.
    private func resignation(_ name: String = "t", _ index: Int32 = 0) throws -> AlterWalRequest {
        let topic = try #require(world.image.topics[name])
        let partition = try #require(topic.partition(index))
        var entry = AlterWalRequest.Resignations()
        (entry.topicId, entry.partition, entry.leaderEpoch) = (
            topic.id, index, partition.leaderEpoch.rawValue
        )
        (entry.firstObject, entry.endObject) = (4, 7)
        var request = AlterWalRequest()
        (request.brokerId, request.brokerEpoch) = (
            partition.leader, world.epochs[partition.leader] ?? -1
        )
        request.walId = partition.diskless?.wal ?? .zero
        request.resignations = [entry]
        return request
    }

    /// Spreads the leaders, and returns how many have had to resign.
    private func spread() throws -> Int {
        try world.controller.spreadDisklessLeaders(now: world.now)
        let requests = try world.image.disklessTopics.flatMap { topic in
            try topic.partitions.indices.filter { topic.partitions[$0].diskless?.successor != nil }
                .map { try resignation(topic.name, Int32($0)) }
        }
        for request in requests { try world.controller.alterWal(request, now: world.now) }
        return requests.count
    }

    @Test func `a new broker gets its share of each topic by the fewest moves`() throws {
        try create("t", 12)
        try create("pinned", 2, [("strom.pinned", "true")])
        try create("indexed", 6, [("strom.index", "key"), ("cleanup.policy", "compact")])
        #expect(try spread() == 0)
        try world.join(3)
        #expect(try spread() == 4)
        #expect(world.leaders("t").sorted() == [1, 1, 1, 1, 2, 2, 2, 2, 3, 3, 3, 3])
        #expect(try spread() == 0)
    }

    @Test func `a broker that has been silent for a session leads nothing until it answers`() throws
    {
        try world.join(3)
        try create("t", 3)
        func review(silent: Set<Int32>, afterMs: Int64) throws {
            world.milliseconds += afterMs
            _ = try world.beat(2, peers: PeerReport(silent: silent))
            _ = try world.controller.reviewHolds(silent: silent, at: world.instant, now: world.now)
        }
        try review(silent: [3], afterMs: 0)
        try review(silent: [3], afterMs: 8999)
        #expect(try spread() == 0)
        try review(silent: [3], afterMs: 1)
        #expect(try spread() == 1)
        #expect(!world.leaders("t").contains(3))
        try review(silent: [], afterMs: 1)
        try create("later", 3)
        #expect(world.leaders("later").contains(3))
    }

    @Test func `a topic is led in its rack while a broker runs there`() throws {
        try create("t", 2, [("strom.diskless.rack", "b")])
        #expect(world.leaders("t") == [1, 2])
        world.racks[3] = "b"
        try world.join(3)
        _ = try spread()
        #expect(world.leaders("t") == [3, 3])
        _ = try world.beat(3, wantsFence: true)
        #expect(world.leaders("t") == [1, 2])
    }

    @Test func `only the first seal of a closed log says where it ends`() throws {
        try world.create("t", on: [[2]])
        let late = try resignation()
        _ = try world.beat(2, wantsFence: true)
        try world.controller.alterWal(late, now: world.now)
        let span = try #require(world.partition().diskless?.spans.only)
        #expect(world.image.objects(of: span) == nil)
        for end: Int64 in [9, 11] {
            try world.controller.sealWal(late.walId, at: end, now: world.now)
        }
        #expect(world.image.objects(of: span) == 0..<9)
        #expect(world.leaders("t") == [1])
    }

    @Test(arguments: [(Election.preferred, Int64(7), Int32(0)), (.unclean, 5, 1)])
    func `a lost object keeps a partition offline until an election`(
        kind: Election, end: Int64, losses: Int32
    ) throws {
        try create("t", 1)
        try world.controller.alterWal(resignation(), now: world.now)
        var request = try resignation()
        (request.resignations[0].lostEpoch, request.resignations[0].lostObject) = (0, 5)
        try world.controller.alterWal(request, now: world.now)
        _ = try spread()
        #expect(world.leaders("t") == [-1])
        _ = try world.controller.elect(kind, in: nil, now: world.now)
        #expect(world.leaders("t") == [1])
        #expect(try world.partition().diskless?.spans.first?.end == end)
        #expect(try world.partition().lossCount == losses)
    }

    @Test func `a request that replaces all settings leaves the topic diskless`() throws {
        try create("t", 1)
        _ = try world.controller.alterConfigs(
            [ResourceChange(.topic("t"), [("retention.ms", "5")])], now: world.now)
        #expect(
            world.image.storedOverrides(of: .topic("t")) == [
                "strom.implied.diskless.enable": "true", "retention.ms": "5",
            ])
    }
}
