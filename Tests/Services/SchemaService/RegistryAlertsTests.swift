import SchemaRegistry
import Syscalls
import Telemetry
import Testing

@testable import SchemaService

@Suite struct RegistryAlertsTests {
    @Test func `a failed request is reported for a minute, and a refused one is not`() {
        let node = NodeAlerts()
        let start = Instant(nanoseconds: 0)
        let alerts = RegistryAlerts(node, Logs.silent)
        alerts.note(RegistryResponse(error: 40401, "No such subject"), at: start)
        #expect(node.all(of: .failingRegistry).isEmpty)
        alerts.note(.noLeader("No leader"), at: start)
        for (milliseconds, advice) in [(59_999, ["No leader."]), (60_000, [])]
            as [(Int64, [String])]
        {
            alerts.review(at: start.advanced(byMilliseconds: milliseconds), topicProblem: nil)
            #expect(node.all(of: .failingRegistry).map(\.advice) == advice)
        }
        #expect(alerts.failedRequests == 1)
    }
}
