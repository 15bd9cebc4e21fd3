import Testing

@testable import ClusterBroker
@testable import ClusterController
@testable import ClusterMetadata
@testable import ClusterFixtures

@Suite struct SortedNamesTests {
    @Test func `topics are listed in order, before and after one is created and deleted`() throws {
        let world = try BrokerWorld()
        for name in ["c", "a"] { try world.create(name) }
        let before = world.broker.image
        #expect(before.topics.sortedNames == ["a", "c"])
        let added = try world.create("b")
        #expect(world.broker.image.topics.sortedNames == ["a", "b", "c"])
        _ = try world.broker.controller.deleteTopics([.init(name: "a")], now: world.now)
        world.settle()
        #expect(world.broker.image.topics.sortedNames == ["b", "c"])
        #expect(world.broker.image.topics["b"]?.id == added.id)
        #expect(before.topics.sortedNames == ["a", "c"])
    }

    @Test func `who lists the topics of an older image does not change those of a newer one`()
        throws
    {
        let world = try BrokerWorld()
        try world.create("a")
        let older = world.broker.image
        try world.create("b")
        #expect(older.topics.sortedNames == ["a"])
        #expect(world.broker.image.topics.sortedNames == ["a", "b"])
    }
}
