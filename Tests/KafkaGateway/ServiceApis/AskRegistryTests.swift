import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import ServiceApis
@testable import GatewayFixtures

@Suite struct AskRegistryTests {
    @Test func `a question of a later version is refused`() throws {
        let response = try ApiWorld().ask(AskRegistry.self) { $0.question = 100 }
        #expect(response.errorCode != ErrorCode.none.rawValue)
    }
}
