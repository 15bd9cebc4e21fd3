import Bytes
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct AlterLakeTableTests {
    @Test(arguments: [
        (Int8(1), Int64(0), ErrorCode.none), (1, 1, .staleBrokerEpoch), (0, 0, .invalidRequest),
        (9, 0, .invalidRequest),
    ])
    func `a refusal has its code and its reason`(action: Int8, age: Int64, code: ErrorCode) throws {
        let world = try ApiWorld()
        let epoch = try world.register().brokerEpoch
        let response = try world.ask(AlterLakeTable.self) { request in
            request.brokerId = 2
            request.brokerEpoch = epoch - age
            request.action = action
        }
        #expect(ErrorCode(rawValue: response.errorCode) == code)
        #expect((response.errorMessage == nil) == (code == .none))
    }
}
