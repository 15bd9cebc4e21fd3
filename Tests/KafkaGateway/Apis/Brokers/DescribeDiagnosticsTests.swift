import KafkaMessages
import Telemetry
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct DescribeDiagnosticsTests {
    @Test func `a node that has no metrics yet says so, and sends its log`() throws {
        let world = try ApiWorld()
        world.context.diagnostics.lines.add("a line\n")
        let response = try world.ask(DescribeDiagnostics.self)
        #expect(response.log == Array("a line\n".utf8))
        #expect(response.metrics.isEmpty)
        #expect(response.metricsProblem == "the node is starting")
    }
}
