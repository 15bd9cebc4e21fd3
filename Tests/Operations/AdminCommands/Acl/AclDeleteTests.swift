import Security
import Testing

@testable import AdminCommands
@testable import Commands

struct AclDeleteTests {
    private let read = Acl(ResourcePattern(.topic, "t"), principal: "User:a", .read)
    private let all = Acl(ResourcePattern(.topic, "t"), principal: "User:a", .all)
    private let other = Acl(ResourcePattern(.topic, "t"), principal: "User:b", .read, .deny)
    private let prefix = Acl(ResourcePattern(.topic, "t", .prefixed), principal: "User:a", .read)
    private let group = Acl(ResourcePattern(.group, "g"), principal: "User:a", .read)

    /// Those of the ACLs above that a command deletes.
    private func deleted(_ arguments: String...) throws -> [Acl] {
        let command = try Root.parsed(["acl", "delete"] + arguments)
        let filters = try #require(command as? AclDelete).filters()
        return [read, all, other, prefix, group].filter { acl in
            filters.contains { $0.matches(acl) }
        }
    }

    @Test func `an ACL that is spelled out is deleted alone`() throws {
        #expect(try deleted("--allow", "a", "--operation", "read", "--topic", "t") == [read])
        #expect(try deleted("--allow-principal", "User:a", "--topic", "t") == [all])
        #expect(try deleted("--deny", "b", "--operation", "read", "--topic", "t") == [other])
        #expect(
            try deleted("--allow", "a", "--operation", "read", "--topic", "t", "--pattern", "any")
                == [read, prefix])
    }

    @Test func `all ACLs of resources or users are deleted`() throws {
        #expect(try deleted("--topic", "t") == [read, all, other])
        #expect(try deleted("--topic", "t", "--pattern", "match") == [read, all, other, prefix])
        #expect(try deleted("--principal", "a") == [read, all, prefix, group])
        #expect(try deleted("--principal", "a", "--group", "g") == [group])
    }

    @Test(arguments: [[], ["--allow", "a"], ["--principal", "a", "--allow", "a", "--topic", "t"]])
    func `not everything is deleted by mistake`(arguments: [String]) {
        #expect(throws: (any Error).self) { try Root.parsed(["acl", "delete"] + arguments) }
    }
}
