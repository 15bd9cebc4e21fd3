import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct DescribeUserScramCredentialsTests {
    private func ask(
        _ world: ApiWorld, _ names: String...
    ) throws -> [String: (Int16, [Int8: Int32])] {
        let response = try world.ask(DescribeUserScramCredentials.self) { request in
            request.users = names.map { name in
                var user = DescribeUserScramCredentialsRequest.Users()
                user.name = name
                return user
            }
        }
        #expect(response.errorCode == 0)
        return Dictionary(
            uniqueKeysWithValues: response.results.map { result in
                let infos = result.credentialInfos.map { ($0.mechanism, $0.iterations) }
                return (result.user, (result.errorCode, Dictionary(uniqueKeysWithValues: infos)))
            })
    }

    @Test func `mechanisms and iterations are shown, and unknown users are named`() throws {
        let world = try ApiWorld()
        _ = try world.ask(AlterUserScramCredentials.self) { request in
            request.upsertions = [
                AlterUserScramCredentialsTests.upsertion("a"),
                AlterUserScramCredentialsTests.upsertion("a", iterations: 5000, mechanism: 2),
                AlterUserScramCredentialsTests.upsertion("b"),
            ]
        }
        let all = try ask(world)
        #expect(all.mapValues(\.1) == ["a": [1: 4096, 2: 5000], "b": [1: 4096]])
        let some = try ask(world, "b", "nobody", "a", "a")
        #expect(some.mapValues(\.0) == ["b": 0, "nobody": 91, "a": 92])
    }
}
