import ClusterBroker
import ClusterMetadata
import Configuration
import Testing

@testable import ClusterFixtures
@testable import KeyedService

@Suite struct DivergenceMonitorTests {
    /// The monitor shows that it watches the topic by clearing diverged keys, which only a keyed topic can have.
    @Test func `a topic stays watched however long its image is not published`() throws {
        let world = try BrokerWorld(services: [KeyedTopics.factory])
        let older = try BrokerWorld()
        let watch = try #require(world.broker.core.service(KeyedTopics.self)).watch
        let id = try world.create("t").id
        var diverged: DivergedKeys? { world.broker.image.topics[id]?.definition.state.divergedKeys }
        world.broker.core.report(.divergedKeys(DivergedKeys("1,0")), of: id)
        world.settle()
        #expect(diverged?.splitCount == 1)
        watch.add(id, in: world.broker.image)
        for _ in 0..<3 { watch.proceed(on: older.broker.core) }
        watch.proceed(on: world.broker.core)
        world.settle()
        #expect(diverged?.splitCount == 0)
    }
}
