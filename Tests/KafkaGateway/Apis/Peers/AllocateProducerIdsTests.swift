import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct AllocateProducerIdsTests {
    @Test func `each block follows the one before, and an earlier incarnation gets none`() throws {
        let world = try ApiWorld()
        let epoch = try world.register().brokerEpoch
        func allocate(_ epoch: Int64) throws -> AllocateProducerIds.Request.Response {
            try world.ask(AllocateProducerIds.self) { request in
                request.brokerId = 2
                request.brokerEpoch = epoch
            }
        }
        let first = try allocate(epoch)
        let second = try allocate(epoch)
        #expect(first.errorCode == 0)
        #expect(first.producerIdLen == 1000)
        #expect(second.producerIdStart == first.producerIdStart + 1000)
        #expect(world.context.image.nextProducerID == second.producerIdStart + 1000)
        #expect(ErrorCode(rawValue: try allocate(epoch - 1).errorCode) == .staleBrokerEpoch)
    }
}
