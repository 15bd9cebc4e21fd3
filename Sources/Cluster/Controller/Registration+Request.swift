import ClusterMetadata
package import KafkaMessages

extension Registration {
    /// Reads the request with which a broker registers.
    package init(_ request: BrokerRegistrationRequest) {
        self.init(
            id: request.brokerId, incarnation: request.incarnationId,
            endpoints: request.listeners.map { listener in
                Endpoint(
                    name: listener.name, host: listener.host, port: listener.port,
                    securityProtocol: listener.securityProtocol)
            },
            rack: request.rack, directories: request.logDirs,
            features: request.features.compactMap { feature in
                SupportedFeature(
                    name: feature.name, feature.minSupportedVersion, feature.maxSupportedVersion)
            })
        hasAbandonedHistory = request.hasAbandonedHistory
        storedEpochs = request.storedEpochs.map {
            StoredEpoch(ids: $0.ids, brokerEpoch: $0.brokerEpoch)
        }
    }
}

extension ControllerImage {
    /// Reads the request with which a controller registers (KIP-919).
    package init(_ request: ControllerRegistrationRequest) {
        self.init(
            id: request.controllerId, incarnation: request.incarnationId,
            endpoints: request.listeners.map { listener in
                Endpoint(
                    name: listener.name, host: listener.host, port: listener.port,
                    securityProtocol: listener.securityProtocol)
            },
            features: request.features.compactMap { feature in
                SupportedFeature(
                    name: feature.name, feature.minSupportedVersion, feature.maxSupportedVersion)
            })
    }
}
