import ClusterBroker
import ClusterPeers
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct LocateNodesTests {
    private func ask(
        _ world: ApiWorld, as node: Int32, cluster: String? = nil
    ) throws -> LocateNodesResponse {
        try world.ask(LocateNodes.self) { request in
            request.clusterId = cluster ?? world.broker.clusterID
            request.nodeId = node
            request.host = "node\(node).example"
            request.port = 9092
        }
    }

    @Test func `a node tells where it is, and where those are that have called it`() throws {
        let world = try ApiWorld()
        _ = try ask(world, as: 2)
        let response = try ask(world, as: 3)
        #expect(response.errorCode == 0)
        #expect(response.nodeId == 1)
        #expect(response.nodes.map(\.nodeId).sorted() == [1, 2, 3])
        #expect(response.nodes.first { $0.nodeId == 2 }?.host == "node2.example")
    }

    @Test func `a node of another cluster is neither noted nor told anything`() throws {
        let world = try ApiWorld()
        let refusal = try ask(world, as: 2, cluster: "other")
        #expect(refusal.errorCode == ErrorCode.inconsistentClusterId.rawValue)
        #expect(refusal.nodes.isEmpty)
        #expect(try !ask(world, as: 3).nodes.contains { $0.nodeId == 2 })
    }

    @Test func `ApiVersions tells a node who answers, and clients nothing of it`() throws {
        let world = try ApiWorld()
        func verdict(node: Int32, cluster: String) throws -> PeerCheck.Verdict {
            let check = PeerCheck(of: .node(node), clusterID: cluster)
            return check.verdict(on: try world.ask(ApiVersions.self) { $0 = check.request })
        }
        #expect(try verdict(node: 1, cluster: world.broker.clusterID) == .confirmed)
        #expect(try verdict(node: 2, cluster: world.broker.clusterID) == .wrong(.otherNode(1)))
        #expect(try verdict(node: 1, cluster: "other") == .wrong(.otherCluster))
        let response = try world.ask(ApiVersions.self) { request in
            request.clientSoftwareName = "client"
            request.clientSoftwareVersion = "1"
        }
        #expect(response.nodeId == -1)
    }
}
