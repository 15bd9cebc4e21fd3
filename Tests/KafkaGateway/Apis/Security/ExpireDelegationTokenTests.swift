import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct ExpireDelegationTokenTests {
    @Test(arguments: ExpireDelegationToken.versions)
    func `who has not logged in has no token`(version: Int16) throws {
        let response = try ApiWorld().ask(ExpireDelegationToken.self, version: version)
        #expect(response.errorCode == ErrorCode.delegationTokenRequestNotAllowed.rawValue)
        #expect(response.expiryTimestampMs == -1)
    }
}
