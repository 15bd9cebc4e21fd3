import ClusterBroker
import KafkaMessages
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct DescribeHistoryTests {
    private func minutes(after added: [Int64], since: Int64 = 0) throws -> [Int64] {
        let world = try ApiWorld()
        for minute in added {
            var sample = NodeHistory.Sample()
            sample.timeMs = minute * 60_000
            world.broker.history.add(sample)
        }
        return try world.ask(DescribeHistory.self) { $0.sinceMs = since * 60_000 }
            .samples.map { $0.timeMs / 60_000 }
    }

    @Test func `a node tells its last hour, in order also after its clock was set back`() throws {
        #expect(try minutes(after: [1, 2, 30, 61]) == [2, 30, 61])
        #expect(try minutes(after: [1, 2, 30], since: 2) == [2, 30])
        #expect(try minutes(after: [1, 20, 30, 10]) == [1, 10])
    }
}
