package import Bytes
package import ClusterMetadata
import Configuration
import KafkaMessages
package import KafkaProtocol
package import Syscalls

/// Cordoned data directories (KIP-1066).
///
/// The setting names paths, which only the broker knows. So the broker reports the ids of these directories, and its
/// registration keeps them. A broker whose directories are all cordoned gets no new replicas.
extension Controller {
    /// Notes which data directories of a broker are cordoned.
    ///
    /// - Returns: the offset of the change; nil if there was nothing to change.
    package func cordon(
        _ directories: [Uuid], of id: Int32, epoch: Int64, now: Timestamp
    ) throws(ClusterError) -> Offset? {
        let decision: Decision<Bool> = try decide(now: now) { draft in
            guard draft.image.allowsCordons, let broker = draft.image.brokers[id],
                broker.epoch == epoch, let cordoned = broker.cordonChange(after: directories)
            else { return false }
            draft.change(broker) { $0.cordonedLogDirs = cordoned }
            return true
        }
        return decision.value ? decision.offset : nil
    }
}

extension Draft {
    /// Refuses a new value of `cordoned.log.dirs` while some nodes could not read the records that follow from it.
    func checkCordon(_ values: [String: String], of resource: ConfigResource) throws(ClusterError) {
        let name: String = CordonedPaths.setting
        guard resource.kind == .broker, !image.allowsCordons, let value = values[name],
            value != image.overrides(of: resource)[name]
        else { return }
        throw .invalidConfig(
            "The \(name) configuration value cannot be set because it requires metadata.version >= "
                + "4.3-IV0. `strom cluster upgrade` raises it.")
    }
}
