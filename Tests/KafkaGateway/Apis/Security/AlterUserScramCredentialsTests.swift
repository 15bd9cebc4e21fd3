import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Security
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct AlterUserScramCredentialsTests {
    typealias Upsertion = AlterUserScramCredentialsRequest.Upsertions
    typealias Deletion = AlterUserScramCredentialsRequest.Deletions

    static func upsertion(_ user: String, iterations: Int32 = 4096, mechanism: Int8 = 1)
        -> Upsertion
    {
        var upsertion = Upsertion()
        upsertion.name = user
        upsertion.mechanism = mechanism
        upsertion.iterations = iterations
        upsertion.salt = [1, 2, 3]
        upsertion.saltedPassword = Array(repeating: 7, count: mechanism == 2 ? 64 : 32)
        return upsertion
    }

    @Test func `each user is told what became of it`() throws {
        let world = try ApiWorld()
        let response = try world.ask(AlterUserScramCredentials.self) { request in
            request.upsertions = [
                Self.upsertion("a"), Self.upsertion("b", iterations: 1), Self.upsertion("c"),
                Self.upsertion("c"), Self.upsertion("d", mechanism: 0),
            ]
            var deletion = Deletion()
            deletion.name = "e"
            deletion.mechanism = 1
            request.deletions = [deletion]
        }
        let codes = Dictionary(
            uniqueKeysWithValues: response.results.map { ($0.user, $0.errorCode) })
        #expect(codes == ["a": 0, "b": 93, "c": 92, "d": 33, "e": 91])
        #expect(world.context.image.users == ["a"])
    }
}
