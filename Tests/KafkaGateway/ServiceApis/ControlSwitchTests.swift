import Bytes
import ClusterMetadata
import KafkaGateway
import KafkaMessages
import ServiceMessages
import Testing

@testable import GatewayFixtures
@testable import ServiceApis

@Suite struct ControlSwitchTests {
    private let world: ApiWorld

    init() throws { world = try ApiWorld() }

    private func take(_ action: SwitchAction, id: UInt64 = 1, validateOnly: Bool = false) throws
        -> ControlSwitchResponse
    {
        try world.ask(ControlSwitch.self) {
            $0.action = action.rawValue
            $0.id = Uuid(high: 0, low: id)
            $0.peer = "west"
            $0.validateOnly = validateOnly
        }
    }

    @Test func `a cluster drains before it closes, and each step can be repeated`() throws {
        #expect(try take(.close).errorCode != 0)
        #expect(try take(.drain).phase == "draining")
        #expect(try take(.drain).phase == "draining")
        #expect(try take(.close).phase == "closed")
        #expect(try take(.close).phase == "closed")
        #expect(try take(.describe).peer == "west")
    }

    @Test func `only the switch that has closed a cluster opens it again`() throws {
        _ = try take(.drain)
        #expect(try take(.drain, id: 2).errorCode != 0)
        #expect(try take(.reopen, id: 2).phase == "draining")
        #expect(try take(.reopen).phase == "")
    }

    @Test func `a validated step and one without an id change nothing`() throws {
        #expect(try take(.drain, validateOnly: true).errorCode == 0)
        #expect(try take(.drain, id: 0).errorCode == 42)
        #expect(world.context.image.closure == nil)
    }
}
