import ClusterBroker
import ClusterController
import ClusterMetadata
import Security
import Testing

@testable import ClusterFixtures

@Suite struct AclAdministrationTests {
    private let read = Acl(ResourcePattern(.topic, "t"), principal: "User:a", .read)
    private let write = Acl(ResourcePattern(.topic, "t"), principal: "User:a", .write)

    private func create(_ acls: [Acl], in world: BrokerWorld) throws -> [ClusterError?] {
        let decision = try world.broker.controller.createAcls(acls, now: world.now)
        world.settle()
        return decision.value
    }

    private func acls(in world: BrokerWorld) -> [Acl] {
        world.broker.image.acls.matching(AclFilter()).map(\.acl).inOrder
    }

    @Test func `an ACL is created once, and outlives the broker`() throws {
        let world = try BrokerWorld()
        #expect(try create([read, write, read], in: world) == [nil, nil, nil])
        #expect(try create([read], in: world) == [nil])
        #expect(acls(in: world) == [read, write])
        try world.restart()
        #expect(acls(in: world) == [read, write])
    }

    @Test func `an ACL that could never apply is refused, and the others are created`() throws {
        let world = try BrokerWorld()
        let bad = [
            Acl(ResourcePattern(.cluster, "mine"), principal: "User:a", .alter),
            Acl(ResourcePattern(.topic, ""), principal: "User:a", .read),
            Acl(ResourcePattern(.topic, "t"), principal: "a", .read),
        ]
        let errors = try create(bad + [read], in: world)
        #expect(errors.map { $0 == nil } == [false, false, false, true])
        #expect(acls(in: world) == [read])
    }

    @Test func `each filter names what it matched, and all of it is deleted`() throws {
        let world = try BrokerWorld()
        _ = try create([read, write], in: world)
        let decision = try world.broker.controller.deleteAcls(
            [AclFilter(read), AclFilter(), AclFilter(read)], now: world.now)
        world.settle()
        #expect(decision.value.map(\.inOrder) == [[read], [read, write], [read]])
        #expect(acls(in: world).isEmpty)
    }
}
