package import Bytes
import KafkaMessages

/// A node that can decide about metadata, as it has registered (KIP-919).
package struct ControllerImage: Sendable, Equatable {
    package let id: Int32
    /// Which of the node's incarnations this is: drawn at each start.
    package let incarnation: Uuid
    package let endpoints: [Endpoint]
    /// The versions of the cluster's features that it can do.
    package var features: [SupportedFeature]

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
            endpoints: record.endPoints.map { $0.endpoint },
            features: record.features.compactMap { $0.feature })
    }
}

extension RegisterControllerRecord {
    package init(_ controller: ControllerImage) {
        self.init()
        controllerId = controller.id
        incarnationId = controller.incarnation
        endPoints = controller.endpoints.map(EndPoints.init)
        features = controller.features.map(Features.init)
    }
}
