import Configuration
import KafkaMessages
import Testing

@testable import KafkaGateway
@testable import ServiceApis
@testable import GatewayFixtures

@Suite struct DescribeBalanceTests {
    @Test(arguments: [("off", "off"), ("on", "paused")])
    func `there is no plan before the brokers have reported`(mode: String, state: String) throws {
        let response = try ApiWorld { $0.layers.given["strom.balance"] = mode }.ask(
            DescribeBalance.self
        ) {
            $0.includePlan = true
        }
        #expect(response.state == state)
        #expect(!response.hasPlan)
    }
}
