import Security
import Testing

@testable import MirrorCommands

struct AclDifferenceTests {
    /// The ACLs and the entries of a standby.
    private struct Standby {
        var acls: [Acl] = []
        var entries: [String: String] = [:]
        var around = AclDifference.Surroundings(copies: ["orders"])

        /// One update of a mirror; returns the ACLs that stay although they are revoked.
        @discardableResult
        mutating func follow(_ originals: [Acl], of source: String = "a") -> [AclDifference.Revoked]
        {
            var known = CopyOrigins("acl", of: source, in: entries)
            let difference = AclDifference(originals: originals, present: acls, known, around)
            for (key, value) in known.replace(by: difference.origins.map { ("\($0)", $1) }) {
                entries[key] = value
            }
            acls = acls.filter { !difference.removed.contains($0) } + difference.missing
            return difference.revoked
        }
    }

    private let reading = Acl(ResourcePattern(.topic, "orders"), principal: "User:ann", .read)
    private let inGroup = Acl(ResourcePattern(.group, "g"), principal: "User:ann", .read)
    private let everything = Acl(ResourcePattern(.topic, "*"), principal: "User:ann", .read)

    @Test func `copies go with their originals, and the standby's own entries stay`() {
        let denial = Acl(ResourcePattern(.topic, "orders"), principal: "User:bob", .read, .deny)
        var standby = Standby(acls: [everything])
        standby.follow([reading, inGroup, denial])
        #expect(standby.follow([]).isEmpty)
        #expect(standby.acls == [everything])
        standby.follow([])
        #expect(standby.entries.isEmpty)
    }

    @Test func `an entry that was there before stays, and is named until it is granted again`() {
        var standby = Standby(acls: [inGroup])
        standby.follow([inGroup])
        #expect(
            standby.follow([]).map(\.sentence) == [
                "the old cluster has revoked ALLOW User:ann from * READ on GROUP g, which still holds in the new one; "
                    + "`strom acl delete --allow User:ann --operation read --group=g` takes it back"
            ])
        #expect(standby.follow([inGroup]).isEmpty)
    }

    @Test func `beside copies that are older than the origins, any entry may be a revoked one`() {
        var standby = Standby(acls: [inGroup])
        standby.around.predatesOrigins = true
        standby.follow([])
        standby.around.predatesOrigins = false
        #expect(standby.follow([]).map(\.acl) == [inGroup])
    }

    @Test func `the entries of an operator stay`() {
        let acting = Acl(
            ResourcePattern(.cluster, ResourceType.clusterName), principal: "User:ann",
            .clusterAction)
        var standby = Standby()
        standby.follow([acting, reading])
        #expect(Set(standby.follow([]).map(\.acl)) == [acting, reading])
    }

    @Test func `what an open topic needs stays, and is revoked only if it reaches a copy`() {
        var standby = Standby(around: .init(copies: ["news"], open: ["orders"]))
        standby.follow([reading, inGroup])
        #expect(standby.follow([]).isEmpty)
        #expect(Set(standby.acls) == [reading, inGroup])
        standby.follow([reading, inGroup, everything])
        #expect(standby.follow([reading, inGroup]).map(\.acl) == [everything])
    }

    @Test func `a last entry stays until another one keeps its resource closed`() {
        var standby = Standby()
        standby.around.allowsEveryone.new = true
        standby.follow([reading])
        #expect(standby.follow([]) == [.init(acl: reading, isLast: true)])
        let denial = Acl(reading.pattern, principal: "User:ann", .read, .deny)
        standby.acls.append(denial)
        #expect(standby.follow([]).isEmpty)
        #expect(standby.acls == [denial])
    }

    @Test func `an entry of two sources goes with the last of them`() {
        var standby = Standby()
        standby.follow([inGroup], of: "a")
        standby.follow([inGroup], of: "b")
        #expect(standby.follow([], of: "a").isEmpty)
        #expect(standby.acls == [inGroup])
        standby.follow([], of: "b")
        #expect(standby.acls.isEmpty)
    }
}
