import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct StreamsGroupHeartbeatTests {
    @Test func `a member gets its tasks once the changelog is created`() throws {
        let world = try ApiWorld.withCoordinator { $0.groups.streams.initialRebalanceDelayMs = 0 }
        let first = try world.ask(StreamsGroupHeartbeat.self) { $0.join(store: "s") }
        #expect(first.status?.map(\.statusDetail) == ["Internal topics are missing: s"])
        #expect(first.memberEpoch == 2)
        #expect(first.activeTasks == [])
        world.settle()
        let second = try world.ask(StreamsGroupHeartbeat.self) { $0.join(store: "s") }
        #expect(second.memberEpoch == 3)
        #expect(second.status?.isEmpty == true)
        #expect(second.activeTasks?.map(\.partitions) == [[0, 1]])
    }

    @Test func `a topology with an invalid name is refused`() throws {
        let world = try ApiWorld.withCoordinator()
        let answer = try world.ask(StreamsGroupHeartbeat.self) { $0.join(store: "a b") }
        #expect(answer.errorCode == ErrorCode.streamsInvalidTopology.rawValue)
        #expect(answer.errorMessage == "Topic names a b are not valid topic names.")
    }

    @Test func `a broker that does not offer the protocol refuses it`() throws {
        let world = try ApiWorld.withCoordinator { $0.groups.protocols = ["classic"] }
        let answer = try world.ask(StreamsGroupHeartbeat.self) { $0.join() }
        #expect(answer.errorCode == ErrorCode.unsupportedVersion.rawValue)
    }
}
