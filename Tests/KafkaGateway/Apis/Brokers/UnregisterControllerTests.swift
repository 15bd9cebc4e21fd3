import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing

@testable import GatewayFixtures
@testable import KafkaGateway

@Suite struct UnregisterControllerTests {
    @Test func `another controller is forgotten from level 33 on`() throws {
        let world = try ApiWorld()
        func code(_ id: Int32) throws -> Int16 {
            try world.ask(UnregisterController.self) { $0.controllerId = id }.errorCode
        }
        #expect(try code(2) == 35)
        _ = try world.broker.controller.updateFeatures(
            [FeatureUpdate("metadata.version", to: 33, .upgrade)], now: world.context.wallTime)
        _ = try world.ask(ControllerRegistration.self) { $0.controllerId = 2 }
        try #require(world.context.image.controllers[2] != nil)
        #expect(try code(1) == 42)
        #expect(try code(2) == 0)
        #expect(world.context.image.controllers[2] == nil)
        #expect(try code(2) == 136)
    }
}
