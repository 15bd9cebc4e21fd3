import ClusterController
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import ClusterFixtures

struct DraftDeclaredVersionTests {
    @Test func `of two statements with the same revision, only the first counts`() throws {
        let world = try MemberWorld {
            $0.apply(.featureLevel(.init(name: SupportedFeature.clusterVersion, level: 5)))
        }
        let table = NewTopic(name: "t", partitionCount: 1, configs: [("strom.merge", "last")])
        _ = try world.controller.createTopics([table], now: world.now).value[0].result.get()
        func declare(_ text: String) throws -> [String?] {
            let topic = try #require(world.controller.latestImage.topics["t"])
            let version = try #require(DeclaredVersion(text))
            _ = try world.controller.decide(now: world.now) { $0.declare(version, of: topic) }
            return ["t", "t__in"].map {
                world.controller.latestImage.definition(of: $0).declaredVersion?.text
            }
        }
        #expect(try declare("2,early") == [nil, nil])
        #expect(try declare("1,first") == ["1,first", "1,first"])
        #expect(try declare("1,second") == ["1,first", "1,first"])
        #expect(try declare("2,second") == ["2,second", "2,second"])
    }
}
