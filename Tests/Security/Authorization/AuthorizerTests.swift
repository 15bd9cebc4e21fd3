import Authorization
import Bytes
import Configuration
import Security
import Syscalls
import Telemetry
import Testing

@testable import ClusterMetadata

struct AuthorizerTests {
    private let authorizer: Authorizer
    private var acls = AclTable()
    private let read = RequiredPermission(.read, .topic)
    private static let id = Uuid(high: 1, low: 1)

    init() {
        var configuration = AuthorizationConfiguration()
        configuration.superUsers = [ExactName("User:admin")]
        authorizer = Authorizer(configuration, Logs(level: "info") { _ in }.log("test"))
        acls.set(
            Self.id, to: Acl(ResourcePattern(.topic, "orders"), principal: "User:alice", .read))
    }

    private func allows(_ name: String, _ topic: String, by acls: AclTable) -> Bool {
        var requester = Requester(Principal(name: name), at: .any4)
        return authorizer.allows(read, topic, to: &requester, by: acls)
    }

    @Test func `a principal and an address are enough for a decision`() {
        #expect(allows("alice", "orders", by: acls))
        #expect(!allows("alice", "payments", by: acls))
        #expect(!allows("bob", "orders", by: acls))
        #expect(allows("admin", "payments", by: acls))
    }

    @Test func `a decision is forgotten when the ACLs change`() {
        var changed = acls
        changed.set(Self.id, to: nil)
        #expect(allows("alice", "orders", by: acls))
        #expect(!allows("alice", "orders", by: changed))
    }

    @Test func `a requester that logs in as somebody else loses its rights`() {
        var requester = Requester(Principal(name: "admin"), at: .any4)
        let before = authorizer.rule(for: &requester, by: acls)
        requester.principal = Principal(name: "bob")
        let after = authorizer.rule(for: &requester, by: acls)
        #expect(before == nil)
        #expect(after?.allows(read, "orders") == false)
    }
}
