import ClusterBroker
import ClusterMetadata
import Configuration
import Dispatch
import Security
import Syscalls
import Telemetry
import Testing

@testable import Server

struct HttpAuthorizerTests {
    @Test func `no decision waits while another thread writes the audit log`() {
        let inner = Lock<RoutePermissions?>(nil)
        let isDecided = Monitor(false)
        let wasInTime = Lock(false)
        let logs = Logs(level: "info") { _ in
            DispatchQueue.global().async {
                _ = inner.withLock { $0 }?.shows(.describe, onTopic: "other")
                isDecided.withLock { $0 = true }
                isDecided.wakeAll()
            }
            let ended: Bool? = isDecided.wait(milliseconds: 30_000) { $0 ? true : nil }
            wasInTime.withLock { $0 = ended != nil }
        }
        let permissions = HttpAuthorizer(AuthorizationConfiguration(), logs.log("network")) {
            AclTable()
        }
        .permissions(of: .anonymous, at: .loopback4, request: "test") { true }
        inner.withLock { $0 = permissions }
        #expect(!permissions.allows(.read, onTopic: "orders"))
        #expect(wasInTime.withLock { $0 })
    }
}
