import Bytes
import Configuration
import Testing

@testable import Server

struct NodeIdentityTests {
    private func clusterID(_ voters: String) throws -> String? {
        let layers = BrokerLayers(given: [
            "listeners": "PLAINTEXT://:9092", "controller.quorum.voters": voters,
        ])
        return NodeIdentity.clusterID(of: try BrokerConfiguration(layers).quorum)
    }

    @Test func `voters of a new cluster find the same id, in any order`() throws {
        let id = try #require(try clusterID("1@a:9092,2@b:9092,3@c:9092"))
        #expect(try clusterID("3@c:9092, 1@a:9092, 2@b:9092") == id)
        #expect(try clusterID("1@a:9092,2@b:9092,3@c:9093") != id)
        #expect(Uuid(id) != nil)
    }

    @Test func `a cluster that begins with one voter gets a random id`() throws {
        #expect(try clusterID("1@a:9092") == nil)
        #expect(try clusterID("") == nil)
    }
}
