import ClusterBroker
import ClusterController
import ClusterMetadata
import Security
import Testing

@testable import ClusterFixtures

@Suite struct CredentialAlterationTests {
    private func set(
        _ user: String, _ mechanism: Int8 = 1, iterations: Int = 4096, salt: Int = 16,
        saltedPassword: Int? = nil
    ) -> CredentialAlteration {
        CredentialAlteration(
            user, mechanism: mechanism,
            .set(
                saltedPassword: Array(
                    repeating: 1, count: saltedPassword ?? (mechanism == 1 ? 32 : 64)),
                salt: Array(repeating: 2, count: salt), iterations: iterations))
    }

    private func alter(
        _ world: BrokerWorld, _ alterations: CredentialAlteration...
    ) throws -> [String: ClusterError?] {
        let decision = try world.broker.controller.alterCredentials(alterations, now: world.now)
        world.settle()
        return Dictionary(uniqueKeysWithValues: decision.value.map { ($0.user, $0.error) })
    }

    @Test func `a password is kept as SCRAM wants it, for each mechanism by itself`() throws {
        let world = try BrokerWorld()
        #expect(try alter(world, set("a"), set("a", 2, iterations: 8000)) == ["a": nil])
        let credential = try #require(world.broker.image.credential(of: "a", .scramSHA256))
        let expected = ScramCredential(
            saltedPassword: Array(repeating: 1, count: 32), salt: Array(repeating: 2, count: 16),
            iterations: 4096, .sha256)
        #expect(credential == expected)
        #expect(world.broker.image.credential(of: "a", .scramSHA512)?.iterations == 8000)
        #expect(world.broker.image.users == ["a"])
        #expect(try alter(world, .init("a", mechanism: 1, .delete)) == ["a": nil])
        #expect(world.broker.image.credential(of: "a", .scramSHA256) == nil)
        #expect(world.broker.image.credential(of: "a", .scramSHA512) != nil)
    }

    @Test func `one mistake, and nothing of the user is changed`() throws {
        let world = try BrokerWorld()
        let mistakes = [
            set("a", iterations: 4095), set("a", iterations: 16385), set("a", 3), set("a", salt: 0),
            set("a", salt: 256), set("a", saltedPassword: 64), .init("a", mechanism: 1, .delete),
        ]
        for mistake in mistakes {
            let errors = try alter(world, set("a", 2), mistake, set("b"))
            #expect(errors["a"]! != nil)
            #expect(errors["b"]! == nil)
            #expect(world.broker.image.users == ["b"])
        }
        #expect(try alter(world, set(""))[""]! != nil)
        let twice = try alter(world, set("a"), set("a"))
        guard case .alteredTwice = twice["a"]! else {
            Issue.record("\(twice)")
            return
        }
    }
}
