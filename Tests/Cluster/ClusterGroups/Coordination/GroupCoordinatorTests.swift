import Bytes
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterCoordination
@testable import ClusterGroups
@testable import ClusterMetadata
@testable import ClusterReplication
@testable import ClusterFixtures

@Suite struct GroupCoordinatorTests {
    @Test func `a partition whose log is damaged has no coordinator, and is told of once`() throws {
        let world = try CoordinatedWorld(initialDelayMs: -1)
        try world.commit(5)
        let groups = try world.restartUnread { $0[$0.count - 1] ^= 1 }
        let results = groups.load(now: world.clock)
        guard case .damaged(at: .zero, .wrongChecksum)? = results.first?.failure else {
            Issue.record("told \(results.map { "\($0.failure as Any)" })")
            return
        }
        #expect(results.count == 1)
        #expect(throws: GroupError.notCoordinator) { try world.fetched() }
        #expect(throws: GroupError.notCoordinator) { try world.commit(6) }
        #expect(groups.load(now: world.clock.advanced(byMilliseconds: 10_000)).isEmpty)
    }

    @Test func `a load that failed is tried again, ever more seldom, until it succeeds`() throws {
        let world = try CoordinatedWorld(initialDelayMs: -1)
        try world.commit(5)
        let groups = try world.restartUnread { $0[$0.count - 1] ^= 1 }
        #expect(groups.mustLoad)
        #expect(groups.load(now: world.clock).count == 1)
        #expect(!groups.mustLoad)
        _ = groups.load(now: world.clock.advanced(byMilliseconds: 1000))
        try world.corrupt { $0[$0.count - 1] ^= 1 }
        #expect(groups.load(now: world.clock.advanced(byMilliseconds: 2999)).isEmpty)
        #expect(throws: GroupError.notCoordinator) { try world.fetched() }
        let results = groups.load(now: world.clock.advanced(byMilliseconds: 3000))
        #expect(results.map(\.failure) == [nil])
        #expect(try world.fetched().number == 5)
    }

    @Test func `what is dropped while it cannot be loaded is not tried again`() throws {
        let world = try CoordinatedWorld(initialDelayMs: -1)
        try world.commit(5)
        let groups = try world.restartUnread { $0[$0.count - 1] ^= 1 }
        #expect(groups.load(now: world.clock).count == 1)
        _ = try world.broker.broker.controller.deleteTopics(
            [.init(name: TopicName.consumerOffsets)], now: world.broker.now)
        world.broker.settle()
        #expect(groups.load(now: world.clock.advanced(byMilliseconds: 60_000)).isEmpty)
        try world.makeTopic()
        #expect(try world.fetched() == .nothing)
    }

    @Test func `a coordinator is loading for those whose image is older than its leadership`()
        throws
    {
        let world = try CoordinatedWorld(initialDelayMs: -1)
        let groups = world.broker.broker.groups
        let index = try world.partition.replica.partition.partition.rawValue
        let old = world.broker.broker.image
        try world.broker.countLoss(of: TopicName.consumerOffsets, partition: index)
        #expect(throws: GroupError.loading) { try groups.partition(of: "g", in: old) }
        #expect(groups.all(in: old).count == groups.all.count - 1)
        #expect(groups.all(in: world.broker.broker.image).count == groups.all.count)
    }

    @Test(arguments: [nil, 7] as [Int64?])
    func `the deletion of a topic leaves the offsets of a later one with its name`(producer: Int64?)
        throws
    {
        let world = try CoordinatedWorld(initialDelayMs: -1)
        let id = try world.broker.create("t", partitions: 2).id
        try world.commit(5, by: producer) { $0.offsets[0].1.topicID = id }
        try world.commit(6, of: 1) { $0.offsets[0].1.topicID = Uuid(high: 9, low: 9) }
        world.broker.broker.groups.forget(
            topics: ["t"], in: world.broker.broker.image, wallTime: world.broker.now)
        if let producer { try world.end(producer, commits: true) }
        #expect(try world.fetched().number == 5)
        #expect(try world.fetched(1) == .nothing)
    }
}
