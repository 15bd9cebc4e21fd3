package import KafkaProtocol
import LogEngine

extension ConfigResource {
    /// Holds facts about the cluster that no client can change, because no topic has this name.
    package static let cluster = ConfigResource.topic(TopicName.clusterMetadata)
}

extension MetadataImage {
    package static let tierNameKey = "strom.tier.name"

    /// The name of the cluster in the object store: its id, a dot and random digits; nil until it needs one.
    ///
    /// Brokers that start on empty disks form a new cluster, often with the same id. That cluster must not take the
    /// objects of the lost one for its own orphans.
    package var tierName: String? { overrides(of: .cluster)[Self.tierNameKey] }

    /// The finalized level of ``SupportedFeature/tierVersion``.
    package var tierVersion: Int16 { features[SupportedFeature.tierVersion, default: 0] }
}

extension TopicImage {
    /// Returns where a replica restarts if its files are lost: at the end of the tier for a sole replica, else at 0.
    package func startOfLostLog(_ index: Int32, on broker: Int32) -> Offset {
        guard let partition = anyPartition(index), partition.replicas == [broker], !isDiskless
        else {
            return .zero
        }
        return partition.tier?.endOffset ?? .zero
    }
}
