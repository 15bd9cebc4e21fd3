import KafkaClient
import KafkaMessages
import KafkaProtocol
import Testing

@testable import Mirroring

@Suite struct MirrorCopierSchemasTests {
    private func lacksSchemas(copying name: String, answer: ErrorCode) throws -> Bool {
        var assignment = MirrorJob.Assignment()
        assignment.topics = [.init()]
        assignment.topics[0].name = name
        return try assignment.lacksSchemas { answer }
    }

    @Test func `a broker that lags cannot deny schemas that are being copied`() throws {
        #expect(try !lacksSchemas(copying: "_schemas", answer: .unknownTopicOrPartition))
    }

    @Test func `only a missing or hidden topic means that there are no schemas`() throws {
        #expect(try lacksSchemas(copying: "t", answer: .unknownTopicOrPartition))
        #expect(try lacksSchemas(copying: "t", answer: .topicAuthorizationFailed))
        #expect(try !lacksSchemas(copying: "t", answer: .leaderNotAvailable))
        #expect(try !lacksSchemas(copying: "t", answer: .none))
    }
}
