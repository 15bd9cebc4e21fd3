import ClusterBroker
import ClusterMetadata
import Telemetry

/// Stands in for ``TieringService`` on a node without a store, and reports if the cluster needs one.
final class MissingStore: Service {
    private static let subject = "strom.tier"

    func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask(everyMs: 2000, first: 0) { _ in
                let problem: String =
                    "the cluster keeps records in an object store, and this node has no strom.tier"
                broker.alerts.set(
                    .failingStore, subject: Self.subject,
                    problem: broker.image.hasTieredPartitions ? problem : nil,
                    advice: "As a leader it cannot serve them, and as the controller it writes "
                        + "no catalog for a restore. Restart it with the setting.")
            }
        ]
    }

    /// Refuses to join a cluster with tiered partitions, because a broker without a store could never catch up.
    func checkFirstJoin(of image: MetadataImage) throws(ClusterError) {
        guard image.hasTieredPartitions else { return }
        throw .invalidConfig(
            "the cluster keeps records in an object store, and this broker has none")
    }
}

extension MetadataImage {
    /// Whether the object store has records of any partition.
    fileprivate var hasTieredPartitions: Bool {
        tierName != nil
            && topics.all.contains { $0.isDiskless || $0.allPartitions.contains { $0.tier != nil } }
    }
}
