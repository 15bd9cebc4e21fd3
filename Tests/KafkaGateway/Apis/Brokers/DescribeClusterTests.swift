import ClusterBroker
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct DescribeClusterTests {
    @Test(arguments: DescribeCluster.versions)
    func `the brokers and the cluster's id are told`(version: Int16) throws {
        let world = try ApiWorld()
        let response = try world.ask(DescribeCluster.self, version: version) {
            $0.includeClusterAuthorizedOperations = true
        }
        #expect(response.clusterId == world.broker.clusterID)
        #expect(response.brokers.map(\.brokerId) == [1])
        #expect(response.brokers.map(\.host) == ["localhost"])
        #expect(response.controllerId == 1)
        #expect(response.clusterAuthorizedOperations == 0x1FA0)
    }

    @Test func `the registry is told on request, with the advertised host for a wildcard`() throws {
        let world = try ApiWorld()
        world.broker.core.registryEndpoints = [
            ListenerEndpoint(name: "HTTPS", security: .ssl, host: "", port: 9644),
            ListenerEndpoint(name: "HTTP", security: .plaintext, host: "::1", port: 8081),
        ]
        #expect(try world.ask(DescribeCluster.self) { _ in }.registryUrls.isEmpty)
        let response = try world.ask(DescribeCluster.self) { $0.includeRegistry = true }
        #expect(response.registryUrls == ["https://localhost:9644", "http://[::1]:8081"])
    }

    @Test func `controllers are not here, and other kinds of endpoints are nowhere`() throws {
        let world = try ApiWorld()
        for (type, code) in [(Int8(2), Int16(114)), (3, 115)] {
            let response = try world.ask(DescribeCluster.self, version: 1) {
                $0.endpointType = type
            }
            #expect(response.errorCode == code)
        }
    }
}
