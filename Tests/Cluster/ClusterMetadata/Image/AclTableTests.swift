import Bytes
import KafkaMessages
import Security
import SimulationCore
import Syscalls
import Testing

@testable import ClusterMetadata

@Suite struct AclTableTests {
    private func table(_ acls: [Acl]) -> AclTable {
        var table = AclTable()
        for (number, acl) in acls.enumerated() {
            table.set(Uuid(high: 1, low: UInt64(number)), to: acl)
        }
        return table
    }

    private func subject(_ name: String = "a", at address: String = "10.0.0.1") -> AclSubject {
        AclTable().subject(Principal(name: name), in: IPNetwork(IPAddress(address) ?? .any4))
    }

    @Test func `an ACL that denies wins over every ACL that allows (S-11)`() throws {
        let everything = Acl(ResourcePattern(.topic, "*"), principal: "User:*", .all)
        for pattern in [
            ResourcePattern(.topic, "orders"), ResourcePattern(.topic, "*"),
            ResourcePattern(.topic, "or", .prefixed),
        ] {
            let table = table([everything, Acl(pattern, principal: "User:a", .read, .deny)])
            #expect(table.ruling(on: .read, .topic, "orders", for: subject()) == .denied)
            #expect(table.ruling(on: .write, .topic, "orders", for: subject()) == .allowed)
            #expect(table.ruling(on: .read, .topic, "orders", for: subject("b")) == .allowed)
        }
    }

    @Test func `an ACL applies to its address in each spelling`() throws {
        let acl = { host in
            Acl(ResourcePattern(.topic, "t"), principal: "User:a", host: host, .read)
        }
        func ruling(_ host: String, _ address: String) -> AclTable.Ruling {
            table([acl(host)]).ruling(
                on: .read, .topic, "t", for: subject(at: address))
        }
        #expect(ruling("10.0.0.1", "10.0.0.1") == .allowed)
        #expect(ruling("10.0.0.2", "10.0.0.1") == .denied)
        #expect(ruling("0:0:0:0:0:0:0:1", "::1") == .allowed)
        #expect(ruling("example.org", "10.0.0.1") == .denied)
    }

    @Test func `an ACL for a network applies to its addresses, unless it is dormant`() throws {
        let topic = ResourcePattern(.topic, "t")
        var allow = Acl(topic, principal: "User:a", host: "10.0.0.0/8", .write)
        let deny = Acl(topic, principal: "User:*", host: "10.1.0.0/16", .write, .deny)
        func answers() -> [Bool] {
            ["10.0.0.1", "10.1.0.1", "11.0.0.1"].flatMap { address in
                let table = table([allow, deny])
                return [
                    table.ruling(on: .write, .topic, "t", for: subject(at: address)) == .allowed,
                    table.allowsAny(.write, .topic, for: subject(at: address)),
                ]
            }
        }
        #expect(answers() == [true, true, false, false, false, false])
        allow.isDormant = true
        #expect(!answers().contains(true))
    }

    @Test(arguments: ["10.0.0.0/8", "::ffff:10.0.0.1", "fe80::1"])
    func `an ALLOW of an older broker stays dormant through a snapshot, and a newer one awake`(
        host: String
    ) {
        let acl = Acl(ResourcePattern(.topic, "t"), principal: "User:a", host: host, .read)
        for isOld in [false, true] {
            let id = Uuid(high: 1, low: 1)
            var record = AccessControlEntryRecord(acl, id: id)
            if isOld { record.isAwake = false }
            var image = MetadataImage(clusterID: "c")
            var copy = image
            image.apply(.accessControlEntry(record))
            image.forEachRecord { copy.apply($0) }
            #expect(copy.acls[id]?.isDormant == isOld)
        }
    }

    @Test
    func `Kafka's ALLOW for a network grants if it is stored at level 32, also after a snapshot`() {
        var image = MetadataImage(clusterID: "c")
        func store(_ principal: String, _ host: String) {
            let acl = Acl(ResourcePattern(.topic, "t"), principal: principal, host: host, .read)
            var record = AccessControlEntryRecord(
                acl, id: Uuid(high: 1, low: UInt64(image.acls.sorted.count)))
            record.isAwake = false
            image.apply(.accessControlEntry(record))
        }
        image.apply(.featureLevel(FeatureLevelRecord(name: "metadata.version", level: 31)))
        store("User:early", "10.0.0.0/8")
        image.apply(.featureLevel(FeatureLevelRecord(name: "metadata.version", level: 32)))
        store("User:late", "10.0.0.0/8")
        store("Group:late", "10.0.0.0/8")
        store("User:late", "fe80::1")
        var copy = MetadataImage(clusterID: "c")
        image.forEachRecord { copy.apply($0) }
        #expect(image.acls.sorted.map(\.1.isDormant) == [true, false, true, true])
        #expect(copy.acls.sorted.map(\.1.isDormant) == [true, false, true, true])
    }

    @Test func `an ACL for a group applies to its members, unless it is dormant`() {
        let topic = ResourcePattern(.topic, "t")
        var allow = Acl(topic, principal: "Group:staff", .read)
        let deny = Acl(topic, principal: "Group:guests", .read, .deny)
        func ruling(_ user: String, _ groups: String...) -> AclTable.Ruling {
            let table = table([allow, deny])
            let subject = table.subject(Principal(name: user, groups: UserGroups(groups)), in: nil)
            return table.ruling(on: .read, .topic, "t", for: subject)
        }
        #expect(ruling("a", "other", "staff") == .allowed)
        #expect(ruling("staff") == .denied)
        #expect(ruling("a", "staff", "guests") == .denied)
        allow = allow.inCluster(at: 0, metadataVersion: 30)
        #expect(ruling("a", "staff") == .denied)
    }

    @Test func `a part of a string of groups can deny, but cannot allow`() {
        let topic = ResourcePattern(.topic, "t")
        let table = table([
            Acl(topic, principal: "Group:staff", .read), Acl(topic, principal: "User:ann", .read),
            Acl(topic, principal: "Group:guests", .read, .deny),
        ])
        func ruling(_ user: String, _ claim: String) -> AclTable.Ruling {
            let principal = Principal(name: user, groups: UserGroups([claim], in: claim))
            return table.ruling(on: .read, .topic, "t", for: table.subject(principal, in: nil))
        }
        #expect(ruling("ann", "staff,others") == .allowed)
        #expect(ruling("ann", "staff,guests") == .denied)
        #expect(ruling("bob", "staff,others") == .denied)
    }

    @Test func `a subject has only the groups that an ACL still names`() {
        var table = table([Acl(ResourcePattern(.topic, "t"), principal: "Group:b", .read)])
        let user = Principal(name: "ann", groups: UserGroups(["a", "b", "c"]))
        #expect(table.subject(user, in: nil).groups == ["Group:b"])
        table.set(Uuid(high: 1, low: 0), to: nil)
        #expect(table.subject(user, in: nil).groups == [])
    }

    @Test func `a resource without any ACL is open, whoever other resources are for`() throws {
        let table = table([Acl(ResourcePattern(.topic, "t"), principal: "User:b", .read)])
        #expect(table.ruling(on: .read, .topic, "t", for: subject()) == .denied)
        #expect(table.ruling(on: .read, .topic, "u", for: subject()) == .open)
        #expect(table.ruling(on: .read, .group, "t", for: subject()) == .open)
    }

    @Test func `a prefix ends between characters`() throws {
        let table = table([
            Acl(ResourcePattern(.group, "\u{FFFD}", .prefixed), principal: "User:a", .read)
        ])
        #expect(table.ruling(on: .read, .group, "\u{1F600}", for: subject()) == .open)
    }

    @Test func `an operation is allowed on some resource unless all that is allowed is denied`()
        throws
    {
        func allowed(_ acls: (String, ResourcePattern.Kind, Acl.Permission)...) -> Bool {
            table(
                acls.map { name, kind, permission in
                    Acl(
                        ResourcePattern(.topic, name, kind), principal: "User:a", .write,
                        permission)
                }
            ).allowsAny(.write, .topic, for: subject())
        }
        #expect(!allowed())
        #expect(allowed(("t", .literal, .allow)))
        #expect(!allowed(("t", .literal, .allow), ("t", .literal, .deny)))
        #expect(!allowed(("orders", .literal, .allow), ("ord", .prefixed, .deny)))
        #expect(!allowed(("orders", .prefixed, .allow), ("ord", .prefixed, .deny)))
        #expect(allowed(("ord", .prefixed, .allow), ("orders", .prefixed, .deny)))
        #expect(allowed(("ord", .prefixed, .allow), ("ord", .literal, .deny)))
        #expect(!allowed(("t", .literal, .allow), ("*", .literal, .deny)))
    }

    /// The table against the plain rule: all ACLs, one after the other.
    @Test(arguments: 1...20 as ClosedRange<UInt64>)
    func `decisions are those of a search through all ACLs, whatever was set and removed`(
        seed: UInt64
    ) throws {
        var random = SeededGenerator(seed: seed)
        let names = ["a", "ab", "abc", "b", "*"]
        let users = ["User:a", "User:b", "User:*"]
        let operations: [AclOperation] = [.read, .write, .describe, .all]
        var table = AclTable()
        var acls: [Uuid: Acl] = [:]
        for _ in 0..<200 {
            let id = Uuid(high: 0, low: .random(in: 0..<12, using: &random))
            let type: ResourceType = Bool.random(using: &random) ? .topic : .group
            let kind: ResourcePattern.Kind = Bool.random(using: &random) ? .literal : .prefixed
            let name = names[Int.random(in: 0..<names.count, using: &random)]
            let acl = Acl(
                ResourcePattern(type, name, kind),
                principal: users[Int.random(in: 0..<3, using: &random)],
                host: Bool.random(using: &random) ? "*" : "10.0.0.1",
                operations[Int.random(in: 0..<4, using: &random)],
                Int.random(in: 0..<3, using: &random) == 0 ? .deny : .allow)
            let isRemoval = Bool.random(using: &random)
            acls[id] = isRemoval ? nil : acl
            table.set(id, to: acls[id])
            for name in names {
                let applying = acls.values.filter {
                    $0.pattern.type == .topic && $0.pattern.matches(name)
                }
                let decisive = applying.filter {
                    ["User:a", "User:*"].contains($0.principal) && $0.host == "*"
                        && $0.decides(about: .describe)
                }
                let expected: AclTable.Ruling =
                    if applying.isEmpty { .open } else if decisive.isEmpty { .denied } else {
                        decisive.allSatisfy { $0.permission == .allow } ? .allowed : .denied
                    }
                let ruling = table.ruling(
                    on: .describe, .topic, name, for: subject(at: "10.0.0.9"))
                #expect(ruling == expected, "\(name) with \(acls.values)")
            }
        }
        for id in acls.keys { table.set(id, to: nil) }
        #expect(table.count == 0)
        #expect(table.byteCount == 0)
        #expect(table.ruling(on: .read, .topic, "a", for: subject()) == .open)
    }
}
