import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import ServiceApis
@testable import GatewayFixtures

/// `KeyedWorld` and `compat-tests/web/api/key_cases` check the answers.
@Suite struct LookUpKeysTests {
    @Test(arguments: [
        ("absent", Int32(0), ErrorCode.unknownTopicOrPartition), ("t", 0, .invalidConfig),
        ("t", -1, .invalidRequest), ("t", 1001, .invalidRequest),
    ])
    func `a broker without indexes refuses at once`(topic: String, limit: Int32, code: ErrorCode)
        throws
    {
        let world = try ApiWorld()
        try world.create("t")
        let response = try world.ask(LookUpKeys.self) {
            $0.topic = topic
            $0.limit = limit
        }
        #expect(response.errorCode == code.rawValue)
    }
}
