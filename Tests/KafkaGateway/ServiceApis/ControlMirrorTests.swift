import Bytes
import KafkaGateway
import KafkaMessages
import Testing

@testable import ServiceApis
@testable import GatewayFixtures

@Suite struct ControlMirrorTests {
    @Test func `the mirror answers only a request that has its tagged field`() throws {
        let world = try ApiWorld()
        let plain = try world.ask(ControlMirror.self)
        let tagged = try world.ask(ControlMirror.self) { $0.mirror.id = Uuid(high: 1, low: 1) }
        #expect(plain.mirror.id.isZero)
        #expect(tagged.mirror.id == Uuid(high: 1, low: 1))
    }
}
