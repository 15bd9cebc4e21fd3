import Authorization
import Security
import Syscalls
import Telemetry
import Testing

struct AuditLogTests {
    @Test func `a refusal names its request, and is logged once a minute`() {
        let lines = Lock<[LogLine]>([])
        let logs = Logs(level: "info") { line in lines.withLock { $0.append(line) } }
        let audit = AuditLog(logs.log("test"))
        let bob = Requester(Principal(name: "bob"), at: .any4)
        for (seconds, request) in [(1, "Fetch"), (60, "Metadata"), (61, "GET /topics")] {
            let now = Instant(nanoseconds: Int64(seconds) * 1_000_000_000)
            audit.refused(
                RequiredPermission(.read, .topic), "orders", bob, request: request, now: now)
        }
        let requests = lines.withLock { $0 }.map { $0.fields.first { $0.0 == "request" }?.1 }
        #expect(requests == ["Fetch", "GET /topics"])
    }

    @Test func `a long name is cut, even if it is a single character`() throws {
        let lines = Lock<[LogLine]>([])
        let logs = Logs(level: "info") { line in lines.withLock { $0.append(line) } }
        let name = "a" + String(repeating: "\u{301}", count: 10_000)
        AuditLog(logs.log("test")).refused(
            RequiredPermission(.read, .group), name, Requester(Principal(name: "bob"), at: .any4),
            request: "JoinGroup", now: Instant(nanoseconds: 1_000_000_000))
        let fields = lines.withLock { $0 }.flatMap { $0.fields }
        let resource = try #require(fields.first { $0.0 == "resource" })
        #expect(resource.1.utf8.count < 300)
    }
}
