import Testing

@testable import Security

@Suite struct AclFilterTests {
    private let exact = Acl(ResourcePattern(.topic, "orders"), principal: "User:a", .read)
    private let prefix = Acl(
        ResourcePattern(.topic, "ord", .prefixed), principal: "User:a", .read)
    private let star = Acl(ResourcePattern(.topic, "*"), principal: "User:a", .read)
    private let other = Acl(
        ResourcePattern(.group, "orders"), principal: "User:b", host: "10.0.0.1", .read, .deny)

    private func found(_ fill: (inout AclFilter) -> Void) -> [Acl] {
        var filter = AclFilter()
        fill(&filter)
        return [exact, prefix, star, other].filter(filter.matches)
    }

    @Test func `a filter without wishes matches every ACL`() {
        #expect(found { _ in } == [exact, prefix, star, other])
    }

    @Test func `a name is compared as the kind of the pattern says (S-13)`() {
        func named(_ name: String, _ kind: AclFilter.Kind) -> [Acl] {
            found {
                $0.name = name
                $0.kind = kind
            }
        }
        #expect(named("orders", .exactly(.literal)) == [exact, other])
        #expect(named("orders", .exactly(.prefixed)) == [])
        #expect(named("ord", .exactly(.prefixed)) == [prefix])
        #expect(named("ord", .any) == [prefix])
        #expect(named("orders", .match) == [exact, prefix, star, other])
        #expect(named("*", .any) == [star])
    }

    @Test func `each part of an ACL can be asked for`() {
        #expect(found { $0.type = .group } == [other])
        #expect(found { $0.principal = "User:b" } == [other])
        #expect(found { $0.host = "10.0.0.1" } == [other])
        #expect(found { $0.permission = .deny } == [other])
        #expect(found { $0.operation = .write } == [])
    }

    @Test func `the filter of an ACL matches it alone`() {
        for acl in [exact, prefix, star, other] {
            #expect([exact, prefix, star, other].filter(AclFilter(acl).matches) == [acl])
        }
    }
}
