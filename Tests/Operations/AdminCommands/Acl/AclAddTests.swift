import Security
import Testing

@testable import AdminCommands
@testable import Commands

struct AclAddTests {
    /// The ACLs that a command creates, in words.
    private func added(_ arguments: [String]) throws -> Set<String> {
        let command = try #require(try Root.parsed(arguments) as? AclAdd)
        return Set(try command.entries.acls(for: command.resources).map(\.description))
    }

    @Test func `a producer may write to topics and in transactions`() throws {
        let acls = try added([
            "acl", "add", "--allow", "alice", "--producer", "--topic", "t",
            "--transactional-id", "x",
        ])
        #expect(
            acls == [
                "ALLOW User:alice from * WRITE on TOPIC t",
                "ALLOW User:alice from * DESCRIBE on TOPIC t",
                "ALLOW User:alice from * CREATE on TOPIC t",
                "ALLOW User:alice from * WRITE on TRANSACTIONAL_ID x",
                "ALLOW User:alice from * DESCRIBE on TRANSACTIONAL_ID x",
            ])
    }

    @Test func `the options of kafka-acls mean the same`() throws {
        let acls = try added([
            "kafka-acls.sh", "--bootstrap-server", "b:1", "--add", "--allow-principal", "User:Bob",
            "--allow-principal", "User:CN=a,O=b", "--deny-principal", "User:*", "--deny-host",
            "10.0.0.1", "--operation", "Read", "--topic", "eu-", "--resource-pattern-type",
            "PREFIXED",
        ])
        #expect(
            acls == [
                "ALLOW User:Bob from * READ on TOPIC eu- (prefix)",
                "ALLOW User:CN=a,O=b from * READ on TOPIC eu- (prefix)",
                "DENY User:* from 10.0.0.1 READ on TOPIC eu- (prefix)",
            ])
        let both = try added([
            "kafka-acls", "--add", "--allow-principal", "User:Bob", "--producer", "--consumer",
            "--idempotent", "--topic", "t", "--group", "g",
        ])
        #expect(
            both == [
                "ALLOW User:Bob from * WRITE on TOPIC t", "ALLOW User:Bob from * CREATE on TOPIC t",
                "ALLOW User:Bob from * DESCRIBE on TOPIC t",
                "ALLOW User:Bob from * READ on TOPIC t", "ALLOW User:Bob from * READ on GROUP g",
                "ALLOW User:Bob from * IDEMPOTENT_WRITE on CLUSTER kafka-cluster",
            ])
    }

    @Test func `without an operation all are meant`() throws {
        #expect(
            try added(["acl", "add", "--deny", "*", "--cluster"])
                == ["DENY User:* from * ALL on CLUSTER kafka-cluster"])
    }

    @Test(arguments: [
        ["--topic", "t"], ["--allow", "a"], ["--allow", "a", "--topic", "t", "--pattern", "match"],
        ["--allow", "a", "--group", "g", "--operation", "write"],
        ["--allow", "a", "--consumer", "--topic", "t"],
        ["--allow", "a", "--producer", "--group", "g"],
        ["--allow", "a", "--producer", "--topic", "t", "--operation", "read"],
        ["--allow", "a", "--topic", "t", "--idempotent"],
        ["--allow", "a", "--topic", "t", "--operation", "eat"],
    ])
    func `what says not enough, or what no resource has, is not understood`(arguments: [String]) {
        #expect(throws: (any Error).self) { try Root.parsed(["acl", "add"] + arguments) }
    }
}
