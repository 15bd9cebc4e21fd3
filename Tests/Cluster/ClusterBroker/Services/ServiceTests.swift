import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls
import Testing

@testable import ClusterBroker
@testable import ClusterFixtures

@Suite struct ServiceTests {
    /// Notes what the broker tells it.
    private final class Recorder: Service {
        let name: String
        let events: Lock<[String]>

        init(_ name: String, _ events: Lock<[String]>) {
            self.name = name
            self.events = events
        }

        private func note(_ event: String) { events.withLock { $0.append("\(name) \(event)") } }

        func tasks(of broker: BrokerCore) -> [PeriodicTask] {
            [PeriodicTask { [self] _ in note("sees \(broker.image.topics.count) topics") }]
        }

        func follow(
            _ replica: Replica, _ partition: PartitionImage, _ configuration: TopicConfiguration,
            in image: MetadataImage
        ) {
            let role = replica.status.isLeader ? "leads" : "does not lead"
            note("\(replica.partition) \(role), leader \(partition.leader)")
        }

        func stop() { note("stops") }
    }

    private final class Unused: Service {}

    private let events = Lock<[String]>([])

    private func world(_ names: String...) throws -> BrokerWorld {
        let recorders = names.map { name in ServiceFactory { [events] _ in Recorder(name, events) }
        }
        return try BrokerWorld(services: [ServiceFactory { _ in nil }] + recorders)
    }

    private func takeEvents() -> [String] {
        events.withLock { events in
            defer { events = [] }
            return events
        }
    }

    @Test func `tasks run in the order of the list, and services stop in the reverse order`() throws
    {
        let world = try world("a", "b")
        world.broker.scheduler.tick(now: Instant(nanoseconds: 0), wallTime: world.now)
        #expect(world.broker.stop())
        #expect(takeEvents() == ["a sees 0 topics", "b sees 0 topics", "b stops", "a stops"])
    }

    @Test func `a service hears of a replica before it leads, also after a restart`() throws {
        let world = try world("a")
        try world.create("t")
        #expect(takeEvents() == ["a t-0 does not lead, leader 1"])
        try world.restart()
        #expect(takeEvents().contains("a t-0 does not lead, leader 1"))
        #expect(try world.replica("t").status.isLeader)
    }

    @Test func `a service is found by its type, if the broker has it`() throws {
        let broker = try world("a").broker
        #expect(broker.services.count == 1)
        #expect(broker.service(Recorder.self)?.name == "a")
        #expect(broker.service(Unused.self) == nil)
    }
}
