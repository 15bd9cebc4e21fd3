import Administration
import Syscalls
import Testing

struct HealthCheckTests {
    @Test(arguments: HealthCheck.allCases)
    func `each check of the status has its rules for Prometheus`(check: HealthCheck) throws {
        let bytes = try FileSystem.contents(of: "examples/monitoring/alerts.yaml")
        let rules = String(decoding: bytes, as: UTF8.self)
        #expect(!check.rules.isEmpty)
        for name in check.rules { #expect(rules.contains("- alert: \(name)\n")) }
    }
}
