import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Security
import Testing

@testable import GatewayFixtures
@testable import KafkaGateway

@Suite struct ControlJobsTests {
    @Test func `a report and a resumption are answered when the image has them`() throws {
        let world = try ApiWorld()
        try world.create("t")
        let topic = try #require(world.context.image.topics["t"]).id
        let report = try world.ask(ControlJobs.self) { request in
            request.traps = [1, 2].map {
                .init(topicId: topic, job: "index", version: "1", nodeId: 2, timeMs: $0)
            }
        }
        #expect(report.metadataOffset == world.context.image.offset.rawValue)
        #expect(world.context.image.jobTraps[topic]?.count == 2)
        #expect(try world.ask(ControlJobs.self) { $0.resumedTopic = "t" }.resumedJobs == ["index"])
        #expect(world.context.image.jobTraps.isEmpty)
    }

    @Test func `who may resume a job cannot pause one`() throws {
        let world = try ApiWorld.withAuthorizer()
        try world.allow("alice", .alter(.topic), on: "t")
        let response = try world.ask(ControlJobs.self, on: world.login("alice")) { request in
            request.resumedTopic = "t"
            request.traps = [.init()]
        }
        #expect(ErrorCode(rawValue: response.errorCode) == .clusterAuthorizationFailed)
    }
}
