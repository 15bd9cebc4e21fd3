import Bytes
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct AlterWalTests {
    @Test(arguments: [(Int64(0), ErrorCode.none), (1, .staleBrokerEpoch)])
    func `only a broker's present incarnation may report`(age: Int64, code: ErrorCode) throws {
        let world = try ApiWorld()
        let epoch = try world.register().brokerEpoch
        let response = try world.ask(AlterWal.self) { request in
            request.brokerId = 2
            request.brokerEpoch = epoch - age
        }
        #expect(ErrorCode(rawValue: response.errorCode) == code)
    }
}
