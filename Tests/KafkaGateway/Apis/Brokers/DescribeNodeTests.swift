import ClusterBroker
import KafkaMessages
import Telemetry
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct DescribeNodeTests {
    private func alert(_ subject: String, problem: String = "it hangs") -> NodeAlert {
        NodeAlert(.disk, subject: subject, problem: problem, advice: "Look.", stopsWrites: true)
    }

    @Test func `a node tells its alerts until they are cleared`() throws {
        let world = try ApiWorld()
        #expect(world.broker.alerts.raise(alert("/data")))
        #expect(!world.broker.alerts.raise(alert("/data", problem: "it is full")))
        let kinds = try world.ask(DescribeNode.self) { _ in }.kinds
        #expect(kinds.map(\.name) == ["disk"])
        #expect(kinds.flatMap(\.alerts).map(\.problem) == ["it is full"])
        #expect(world.broker.alerts.clear(.disk, subject: "/data"))
        #expect(try world.ask(DescribeNode.self) { _ in }.kinds.isEmpty)
    }

    @Test func `of many alerts the first are sent, and all are counted`() throws {
        let world = try ApiWorld()
        for number in 100..<200 { world.broker.alerts.raise(alert("/\(number)")) }
        let kind = try #require(try world.ask(DescribeNode.self) { _ in }.kinds.first)
        #expect(kind.count == 100)
        #expect(kind.alerts.map(\.subject) == (100..<120).map { "/\($0)" })
    }
}
