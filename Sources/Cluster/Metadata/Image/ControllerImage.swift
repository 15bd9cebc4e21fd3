package import Bytes
import KafkaMessages

/// A node that can decide about metadata, as it has registered (KIP-919).
package struct ControllerImage: Sendable, Equatable {
    package let id: Int32
    /// Which of the node's incarnations this is: drawn at each start.
    package let incarnation: Uuid
    package let endpoints: [Endpoint]
    /// The versions of the cluster's features that it can do.
    package let features: [SupportedFeature]

    package init(
        id: Int32, incarnation: Uuid, endpoints: [Endpoint], features: [SupportedFeature]
    ) {
        self.id = id
        self.incarnation = incarnation
        self.endpoints = endpoints
        self.features = features
    }
}

extension ControllerImage {
    init(_ record: RegisterControllerRecord) {
        self.init(
            id: record.controllerId, incarnation: record.incarnationId,
            endpoints: record.endPoints.map { endpoint in
                Endpoint(
                    name: endpoint.name, host: endpoint.host, port: endpoint.port,
                    securityProtocol: endpoint.securityProtocol)
            },
            features: record.features.compactMap { feature in
                SupportedFeature(
                    name: feature.name, feature.minSupportedVersion, feature.maxSupportedVersion)
            })
    }
}

extension RegisterControllerRecord {
    package init(_ controller: ControllerImage) {
        self.init()
        controllerId = controller.id
        incarnationId = controller.incarnation
        endPoints = controller.endpoints.map { endpoint in
            var record = EndPoints()
            record.name = endpoint.name
            record.host = endpoint.host
            record.port = endpoint.port
            record.securityProtocol = endpoint.securityProtocol
            return record
        }
        features = controller.features.map { feature in
            var record = Features()
            record.name = feature.name
            record.minSupportedVersion = feature.versions.lowerBound
            record.maxSupportedVersion = feature.versions.upperBound
            return record
        }
    }
}
