import Testing

@testable import Security

@Suite struct AclTests {
    /// The operations that an ACL decides about.
    private func decided(
        by operation: AclOperation, _ permission: Acl.Permission
    ) -> Set<AclOperation> {
        let acl = Acl(ResourcePattern(.topic, "t"), principal: "User:a", operation, permission)
        return Set(AclOperation.allCases.filter(acl.decides))
    }

    @Test func `an ACL that allows an operation allows what it implies (S-12)`() {
        for operation in [AclOperation.read, .write, .delete, .alter] {
            #expect(decided(by: operation, .allow) == [operation, .describe])
        }
        #expect(decided(by: .alterConfigs, .allow) == [.alterConfigs, .describeConfigs])
        #expect(decided(by: .create, .allow) == [.create])
        #expect(decided(by: .all, .allow) == Set(AclOperation.allCases))
    }

    @Test func `an ACL that denies an operation denies nothing else, but for ALL`() {
        #expect(decided(by: .read, .deny) == [.read])
        #expect(decided(by: .alterConfigs, .deny) == [.alterConfigs])
        #expect(decided(by: .all, .deny) == Set(AclOperation.allCases))
    }

    @Test func `a pattern applies to its name, its prefix or everything`() {
        #expect(ResourcePattern(.topic, "orders").matches("orders"))
        #expect(!ResourcePattern(.topic, "orders").matches("orders-eu"))
        #expect(ResourcePattern(.topic, "*").matches("orders"))
        #expect(ResourcePattern(.topic, "orders", .prefixed).matches("orders-eu"))
        #expect(!ResourcePattern(.topic, "orders", .prefixed).matches("order"))
        #expect(!ResourcePattern(.topic, "*", .prefixed).matches("orders"))
    }
}
