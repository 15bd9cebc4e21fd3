package import ClusterMetadata
import Configuration
import KafkaMessages
package import Syscalls

extension Controller {
    /// Registers a node that can decide about metadata (KIP-919).
    package func register(
        _ controller: ControllerImage, now: Timestamp
    ) throws(ClusterError) -> Decision<Void> {
        try decide(now: now) { draft in
            guard draft.image.controllers[controller.id] != controller else { return }
            draft.add(.registerController(RegisterControllerRecord(controller)))
        }
    }

    /// Removes the registration of a controller; one that still runs registers again (KIP-1312).
    package func unregister(controller id: Int32, now: Timestamp) throws(ClusterError) -> Decision<
        Void
    > {
        let decision: Decision<ClusterError?> = try decide(now: now) { draft in
            guard id != draft.configuration.nodeID else {
                return .invalidRequest("Controller cannot unregister itself while it is active.")
            }
            guard draft.image.metadataVersion >= SupportedFeature.metadataVersionWithUnregistration
            else { return .keepsControllers }
            guard draft.image.controllers[id] != nil else { return .controllerNotRegistered(id) }
            let record: UnregisterControllerRecord = .init(controllerId: id)
            draft.add(.unregisterController(record))
            return nil
        }
        if let error = decision.value { throw error }
        return Decision(value: (), offset: decision.offset)
    }
}

extension ClusterError {
    /// The cluster's level has no record that unregisters a controller.
    package static let keepsControllers: ClusterError = .unsupported(
        "The current MetadataVersion is too old to support controller unregistration.")
}
