import Bytes
import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct ControllerRegistrationTests {
    @Test func `the cluster knows where a controller is reached`() throws {
        let world = try ApiWorld()
        let response = try world.ask(ControllerRegistration.self) { request in
            request.controllerId = 3
            request.incarnationId = Uuid(high: 1, low: 1)
            var listener = ControllerRegistrationRequest.Listeners()
            listener.name = "CONTROLLER"
            listener.host = "three.example"
            listener.port = 9093
            request.listeners = [listener]
        }
        #expect(response.errorCode == 0)
        let endpoints = world.context.image.controllers[3]?.endpoints
        #expect(endpoints?.map(\.host) == ["three.example"])
    }
}
