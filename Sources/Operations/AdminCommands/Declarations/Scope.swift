import Administration
import Commands
import KafkaClient
import Security
import Syscalls

/// What a file owns: the topics and groups with some prefixes, and some principals.
///
/// Each thing has one owner. So an ACL of a topic or a group belongs to the owner of that resource, whoever it is for,
/// and any other ACL to the owner of its principal. A subject belongs to the owner of the topic with its name.
struct Scope {
    /// Something that a file can declare.
    enum Thing {
        case topic(String)
        case acl(Acl)
        case quota([QuotaPart])
        case user(String)
        case group(String)
        /// What holds for the whole cluster.
        case cluster
    }

    let topics: [String]
    private let groups: [String]
    private let principals: [String]
    let source: DocumentValue

    init(_ value: DocumentValue) throws {
        let members: [String: DocumentValue] = try value.members(
            of: "scope", known: ["topics", "groups", "principals"])
        func names(_ member: String) throws -> [String] {
            try (members[member]?.oneOrMore ?? []).map { item in
                let name: String = try item.name("an entry of \(member)")
                guard name.contains("*") else { return name }
                throw item.failure(
                    "\(member) of a scope cannot have *",
                    advice: member == "principals"
                        ? "Name each one." : "Each entry is a prefix already.")
            }
        }
        (topics, groups) = (try names("topics"), try names("groups"))
        principals = try names("principals").map(Acl.principal(named:))
        source = value
    }

    func owns(_ thing: Thing) -> Bool {
        switch thing {
        case .topic(let name): topics.contains(where: name.hasPrefix)
        case .acl(let acl) where acl.pattern.type == .topic: owns(.topic(acl.pattern.name))
        case .group(let name): groups.contains(where: name.hasPrefix)
        case .cluster: false
        case .acl(let acl) where acl.pattern.type == .group: owns(.group(acl.pattern.name))
        case .acl(let acl): principals.contains(acl.principal)
        case .quota(let entity):
            entity.contains { $0.kind == .user && $0.name.map { owns(.user($0)) } == true }
        case .user(let name): principals.contains("User:\(name)")
        }
    }

    /// Names something that both would own.
    func overlap(with other: Scope) -> String? {
        func shared(_ own: [String], _ others: [String]) -> String? {
            own.first { others.contains(where: $0.hasPrefix) }
                ?? others.first { own.contains(where: $0.hasPrefix) }
        }
        return shared(topics, other.topics).map { "the topics that begin with \($0)" }
            ?? shared(groups, other.groups).map { "the groups that begin with \($0)" }
            ?? principals.first(where: other.principals.contains)
    }
}
