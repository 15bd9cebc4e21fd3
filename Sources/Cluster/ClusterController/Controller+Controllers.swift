package import ClusterMetadata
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
}
