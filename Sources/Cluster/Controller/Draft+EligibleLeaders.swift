import ClusterMetadata
import Configuration
import KafkaMessages

// Eligible leaders (KIP-966) are safe only if the controller and all leaders go by the same
// `min.insync.replicas`. So it is set for the whole cluster while they are kept, and for no single broker.

extension Draft {
    private static let leastInSync = LeastInSync.name

    /// Whether the controller keeps the replicas that could lead without being in sync.
    var keepsEligibleLeaders: Bool {
        image.features[SupportedFeature.eligibleLeaders, default: 0] > 0
    }

    /// Finalizes a feature at another level.
    mutating func setLevel(of feature: String, to level: Int16) {
        if feature == SupportedFeature.eligibleLeaders, level > 0 { unifyLeastInSync() }
        if feature == SupportedFeature.eligibleLeaders, level == 0, keepsEligibleLeaders {
            forgetEligibleLeaders(of: .allBrokers)
        }
        let birth = feature == SupportedFeature.clusterVersion && level > 0 ? drawBirth() : nil
        add(.featureLevel(FeatureLevelRecord(name: feature, level: level, birth: birth)))
        if feature == SupportedFeature.clusterVersion, level > 0 { adoptLeastInSync() }
    }

    private mutating func unifyLeastInSync() {
        if LeastInSync(in: image) == nil { copyLeastInSync() }
        let single = image.configs.keys.filter { $0.kind == .broker && $0 != .allBrokers }.sorted()
        for broker in single where image.overrides(of: broker)[Self.leastInSync] != nil {
            add(.config(ConfigRecord(broker, name: Self.leastInSync, value: nil)))
        }
    }

    /// Checks that a change of configs leaves one `min.insync.replicas` for all brokers.
    func checkLeastInSync(
        _ changes: [ConfigChange], of resource: ConfigResource
    ) throws(ClusterError) {
        guard keepsEligibleLeaders, resource.kind == .broker,
            let change = changes.first(where: { $0.name == Self.leastInSync })
        else { return }
        guard resource == .allBrokers else {
            throw .invalidConfig(
                "Broker-level min.insync.replicas cannot be altered while ELR is enabled.")
        }
        guard change.operation != .delete else {
            throw .invalidConfig(
                "Cluster-level min.insync.replicas cannot be removed while ELR is enabled.")
        }
    }

    /// Whether a config outlives a request that replaces all configs without naming it.
    func mustStay(_ name: String, of resource: ConfigResource) -> Bool {
        keepsEligibleLeaders && resource == .allBrokers && name == Self.leastInSync
    }

    /// Forgets the eligible leaders of the topics for which `min.insync.replicas` has changed.
    mutating func noteChange(of name: String, for resource: ConfigResource) {
        guard keepsEligibleLeaders, name == Self.leastInSync,
            resource.kind == .topic || resource == .allBrokers
        else { return }
        forgetEligibleLeaders(of: resource)
    }

    /// Forgets those of a topic, or of all.
    ///
    /// Where no replica is in sync they stay until the next election, since nothing is committed without them.
    private mutating func forgetEligibleLeaders(of resource: ConfigResource) {
        let topics =
            resource == .allBrokers
            ? image.topics.all.sorted { $0.id < $1.id }
            : image.topics[resource.name].map { [$0] } ?? []
        let changes = topics.flatMap { topic in
            topic.partitions.enumerated().compactMap { index, partition in
                guard !partition.isr.isEmpty, !partition.eligibleLeaderReplicas.isEmpty else {
                    return nil as PartitionChangeRecord?
                }
                var next = partition
                next.eligibleLeaderReplicas = []
                return PartitionChangeRecord(
                    from: partition, to: next, of: Int32(index), topic: topic.id)
            }
        }
        guard changes.count < room else {
            var record = ClearElrRecord()
            record.topicName = resource.name
            return add(.clearEligibleLeaders(record))
        }
        for change in changes { add(.partitionChange(change)) }
    }
}
