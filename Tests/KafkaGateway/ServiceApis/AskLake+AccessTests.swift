import KafkaMessages
import KafkaProtocol
import Security
import ServiceMessages
import Testing

@testable import KafkaGateway
@testable import ServiceApis
@testable import GatewayFixtures

@Suite struct AskLakeAccessTests {
    private static let permissions: [RequiredPermission] = [
        .describe(.topic), .read(.topic), .delete(.topic), .clusterAction, .alter(.topic),
    ]

    /// READ, DELETE and ALTER imply DESCRIBE.
    @Test(arguments: [
        (LakeOperation.status, false, [0, 1, 2, 4]), (.flush, false, [1]), (.verify, false, [1]),
        (.drop, false, [2]), (.listOffsets, false, [3]), (.write, false, [3]),
        (.offsets, false, [3]),
        (.flush, true, [3]), (.settle, false, [4]), (.delete, false, []), (.delete, true, [3]),
        (.hide, false, []), (.matches, false, [1]),
    ])
    func `each question needs its own right`(
        question: LakeOperation, isForwarded: Bool, enough: [Int]
    )
        throws
    {
        let world = try ApiWorld.withAuthorizer()
        let allowed = try Self.permissions.indices.filter { index in
            try world.allow("user\(index)", Self.permissions[index], on: "t")
            let response = try world.ask(AskLake.self, on: world.login("user\(index)")) {
                $0.question = question.rawValue
                $0.table = "t"
                $0.isForwarded = isForwarded
            }
            let code = ErrorCode(rawValue: response.errorCode)
            return code != .topicAuthorizationFailed && code != .clusterAuthorizationFailed
        }
        #expect(allowed == enough)
    }

    @Test func `the list has only the tables whose topics the client may describe`() throws {
        let world = try ApiWorld.withAuthorizer()
        for name in ["t", "u"] { try world.create(name, configs: ["strom.lake": "iceberg"]) }
        try world.allow("alice", .describe(.topic), on: "u")
        let response = try world.ask(AskLake.self, on: world.login("alice")) { _ in }
        #expect(response.tables.map(\.name) == ["u"])
    }
}
