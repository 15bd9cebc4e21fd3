import Bytes
import ClusterBroker
import ClusterMetadata
import KafkaMessages
import KafkaProtocol

@testable import KafkaGateway

extension ApiWorld {
    /// Registers another broker, which is to be broker 2 of this cluster unless `fill` says otherwise.
    func register(
        version: Int16 = 4, _ fill: (inout BrokerRegistrationRequest) -> Void = { _ in }
    ) throws -> BrokerRegistrationResponse {
        try ask(BrokerRegistration.self, version: version) { request in
            request.brokerId = 2
            request.clusterId = broker.clusterID
            request.incarnationId = Uuid(high: 3, low: 1)
            request.logDirs = [Uuid(high: 3, low: 2)]
            var listener = BrokerRegistrationRequest.Listeners()
            listener.name = "PLAINTEXT"
            listener.host = "two.example"
            listener.port = 9092
            request.listeners = [listener]
            let versions = [
                "metadata.version": 30, "group.version": 1, "transaction.version": 2,
                "eligible.leader.replicas.version": 1, "strom.cluster.version": 6,
                "share.version": 1, "streams.version": 1,
            ]
            request.features = versions.sorted { $0.key < $1.key }.map { name, level in
                var feature = BrokerRegistrationRequest.Features()
                feature.name = name
                feature.maxSupportedVersion = Int16(level)
                return feature
            }
            fill(&request)
        }
    }

    /// A heartbeat of broker 2, which has replayed all that is in force.
    func beat(
        epoch: Int64, version: Int16 = 1, _ fill: (inout BrokerHeartbeatRequest) -> Void = { _ in }
    ) throws -> BrokerHeartbeatResponse {
        try ask(BrokerHeartbeat.self, version: version) { request in
            request.brokerId = 2
            request.brokerEpoch = epoch
            request.currentMetadataOffset = context.image.offset.rawValue
            fill(&request)
        }
    }
}
