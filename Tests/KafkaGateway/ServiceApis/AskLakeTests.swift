import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import ServiceApis
@testable import GatewayFixtures

@Suite struct AskLakeTests {
    @Test(arguments: [
        (Int8(0), ErrorCode.unknownTopicOrPartition), (1, .unknownTopicOrPartition),
        (5, .leaderNotAvailable), (100, .invalidRequest),
    ])
    func `a broker without tables refuses at once`(question: Int8, code: ErrorCode) throws {
        let response = try ApiWorld().ask(AskLake.self) {
            $0.question = question
            $0.table = "t"
        }
        #expect(response.errorCode == code.rawValue)
    }
}
