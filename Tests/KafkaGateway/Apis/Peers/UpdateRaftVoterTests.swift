import Bytes
import ClusterBroker
import KafkaMessages
import KafkaProtocol
import Testing

@testable import KafkaGateway
@testable import GatewayFixtures

@Suite struct UpdateRaftVoterTests {
    @Test func `a node that does not vote cannot change its addresses as a voter`() throws {
        let world = try ApiWorld()
        let response = try world.ask(UpdateRaftVoter.self) { request in
            var listener = UpdateRaftVoterRequest.Listeners()
            listener.name = "PLAINTEXT"
            listener.host = "localhost"
            listener.port = 1
            request.clusterId = world.broker.clusterID
            request.currentLeaderEpoch = 1
            request.voterId = 2
            request.voterDirectoryId = Uuid(high: 1, low: 2)
            request.listeners = [listener]
            request.kRaftVersionFeature.maxSupportedVersion = 1
        }
        #expect(ErrorCode(rawValue: response.errorCode) == .voterNotFound)
    }
}
