import Bytes
import KafkaMessages
import KafkaProtocol
import Security
import ServiceApis
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

/// Every API, without the permissions of its row, with others and with all of them.
@Suite struct AccessTests {
    private static let refusals: Set<Int16> = [29, 30, 31, 53, 65]
    /// Their answers leave out what the client may not see.
    private static let filtered: Set<ApiKey> = [
        .listGroups, .listTransactions, .describeDelegationToken,
    ]

    // With the two tests below: SE8, CVE-2023-50976, CVE-2026-41115.
    @Test func `every API that requires a right has a sample`() {
        let rows = ApiTable.withServices.rows.filter { !$0.permissions.isEmpty }.map(\.key)
        #expect(Set(rows).subtracting(Self.filtered) == Set(AccessSample.all.map(\.key)))
    }

    @Test(arguments: AccessSample.all)
    func `an API is refused without its rights, and with rights on other things`(
        sample: AccessSample
    ) throws {
        let world = try ApiWorld.withAuthorizer()
        try world.create("t")
        let alice = world.login("alice")
        func isRefused() throws -> Bool {
            try !sample.codes(world, alice).isDisjoint(with: Self.refusals)
        }
        #expect(try isRefused(), "without any right")

        for permission in ApiTable.withServices.permissions(of: sample.key) {
            for name in ["t", "g", "x", "User:u"] {
                // On the right things something else, and on others the right.
                try world.allow(
                    "alice", RequiredPermission(.describeTokens, permission.type), on: name)
                try world.allow("bob", permission, on: name)
            }
            if permission.type != .cluster { try world.allow("alice", permission, on: "other") }
        }
        #expect(try isRefused(), "with other rights")
    }

    @Test(arguments: AccessSample.all)
    func `an API is answered with the rights of its row`(sample: AccessSample) throws {
        let world = try ApiWorld.withAuthorizer()
        try world.create("t")
        for permission in ApiTable.withServices.permissions(of: sample.key) {
            for name in ["t", "g", "x", "User:u"] { try world.allow("alice", permission, on: name) }
        }
        let codes = try sample.codes(world, world.login("alice"))
        #expect(codes.isDisjoint(with: Self.refusals), "\(codes)")
    }

    @Test func `only the cluster's identity has a broker copy another cluster`() throws {
        let world = try ApiWorld.withAuthorizer()
        let alice = world.login("alice")
        func code() throws -> Int16 {
            try world.ask(DescribeProducers.self, on: alice) {
                $0.mirror.id = Uuid(high: 1, low: 1)
            }
            .mirror.errorCode
        }
        try world.allow("alice", .read(.topic), .alter(.cluster), on: "*")
        #expect(try code() == 31)
        try world.allow("alice", .clusterAction, on: "*")
        #expect(try code() == 0)
    }

    @Test func `a change of the ACLs counts at once`() throws {
        let world = try ApiWorld.withAuthorizer()
        try world.create("t")
        let alice = world.login("alice")
        func code() throws -> Int16 {
            try world.ask(Metadata.self, on: alice) { request in
                var topic = MetadataRequest.Topics()
                topic.name = "t"
                request.topics = [topic]
            }.topics[0].errorCode
        }
        #expect(try code() == 29)
        try world.allow("alice", .read(.topic), on: "t")
        #expect(try code() == 0)
        try world.deny("alice", .describe(.topic), on: "*")
        #expect(try code() == 29)
    }

    @Test func `a connection that logs in as somebody else has other rights`() throws {
        let world = try ApiWorld.withAuthorizer()
        try world.allow("alice", .describe(.cluster), on: "")
        let client = world.login("alice")
        #expect(try world.ask(DescribeLogDirs.self, on: client).errorCode == 0)
        client.principal = Principal(name: "bob")
        #expect(try world.ask(DescribeLogDirs.self, on: client).errorCode == 31)
    }
}
