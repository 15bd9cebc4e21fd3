import ClusterBroker
import KafkaMessages
import KafkaProtocol
import Telemetry
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct PushTelemetryTests {
    @Test func `N-12 a push is taken once in each interval`() throws {
        let world = try ApiWorld.withCollector()
        #expect(try world.alter(16, "all", ("interval.ms", 0, "1000")) == 0)
        let told = try world.ask(GetTelemetrySubscriptions.self)
        #expect(try world.pushMetrics(as: told) == 0)
        world.pass(milliseconds: 990)
        #expect(try world.pushMetrics(as: told) == ErrorCode.throttlingQuotaExceeded.rawValue)
        world.pass(milliseconds: 10)
        #expect(try world.pushMetrics(as: told) == 0)
    }

    @Test func `only whole and subscribed metrics wait for the collector, in the ledger`() throws {
        let world = try ApiWorld.withCollector()
        #expect(try world.alter(16, "all", ("metrics", 0, "a")) == 0)
        let account = try #require(world.broker.memory.serviceAccounts.first { $0.name == "otlp" })
        func push(named name: String) throws -> Int16 {
            // A resource, a scope and a metric with a name of one byte.
            let head: [UInt8] = [0x0A, 7, 0x12, 5, 0x12, 3, 0x0A, 1]
            return try world.pushMetrics(
                head + Array(name.utf8), as: world.ask(GetTelemetrySubscriptions.self))
        }
        #expect(try push(named: "") == ErrorCode.invalidRecord.rawValue)
        #expect(try push(named: "b") == 0)
        #expect(account.byteCount == 0)
        #expect(try push(named: "a") == 0)
        #expect(account.byteCount > 0)
    }
}
