import ClusterMetadata
import Configuration
package import KafkaMessages

extension Registration {
    /// Reads the request with which a broker registers.
    package init(_ request: BrokerRegistrationRequest) {
        self.init(
            id: request.brokerId, incarnation: request.incarnationId,
            endpoints: request.listeners.map { $0.endpoint },
            rack: request.rack, directories: request.logDirs,
            features: request.features.compactMap { $0.feature },
            relayPorts: RelayPorts(request.relayPorts) ?? RelayPorts(),
            settings: RegisteredSettings(lines: request.settings))
        hasAbandonedHistory = request.hasAbandonedHistory
        losses = LossReport(request)
        previousEpoch = request.previousBrokerEpoch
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
            endpoints: request.listeners.map { $0.endpoint },
            features: request.features.compactMap { $0.feature })
    }
}
