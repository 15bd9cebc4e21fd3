import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import ServiceApis
@testable import GatewayFixtures

@Suite struct ReportLoadTests {
    @Test(arguments: [
        ("on", Int64(0), ErrorCode.none), ("on", 1, .staleBrokerEpoch), ("off", 0, .notController),
    ])
    func `a balancer that runs takes the report of a broker's present incarnation`(
        mode: String, age: Int64, code: ErrorCode
    ) throws {
        let world = try ApiWorld { $0.layers.given["strom.balance"] = mode }
        let epoch = try world.register().brokerEpoch
        let response = try world.ask(ReportLoad.self) { request in
            request.brokerId = 2
            request.brokerEpoch = epoch - age
            request.replicas = [ReportLoadRequest.Replicas()]
        }
        #expect(ErrorCode(rawValue: response.errorCode) == code)
        #expect(response.loads.count == (code == .none ? 1 : 0))
    }
}
