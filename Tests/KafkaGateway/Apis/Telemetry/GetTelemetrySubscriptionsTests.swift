import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import ServiceApis
@testable import GatewayFixtures

@Suite struct GetTelemetrySubscriptionsTests {
    @Test func `without a collector it is neither announced nor answered`() throws {
        let world = try ApiWorld()
        let keys = try world.ask(ApiVersions.self, version: 0).apiKeys.map(\.apiKey)
        #expect(!keys.contains(71))
        #expect(!keys.contains(72))
        #expect(throws: ApiWorld.Unanswered(isClosed: true)) {
            try world.ask(GetTelemetrySubscriptions.self)
        }
    }

    @Test func `N-12 a client gets what the subscriptions that match it ask for`() throws {
        let world = try ApiWorld.withCollector()
        #expect(try world.alter(16, "all", ("metrics", 0, "a.")) == 0)
        #expect(try world.alter(16, "shop", ("metrics", 0, "b.")) == 0)
        #expect(try world.alter(16, "shop", ("match", 0, "client_id=sh.p")) == 0)
        #expect(
            try world.ask(GetTelemetrySubscriptions.self, client: "shop").requestedMetrics == [
                "a.", "b.",
            ])
        #expect(
            try world.ask(GetTelemetrySubscriptions.self, client: "shops").requestedMetrics == [
                "a."
            ])
    }

    @Test func `a connection keeps few instances, and one that it forgot can still push`() throws {
        let world = try ApiWorld.withCollector()
        let first = try world.ask(GetTelemetrySubscriptions.self)
        for _ in 0..<20 { _ = try world.ask(GetTelemetrySubscriptions.self) }
        #expect(world.connection.instances.count == ClientInstance.maxOnConnection)
        #expect(try world.pushMetrics(as: first) == 0)
    }
}
