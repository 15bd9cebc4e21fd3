import ClusterMetadata
import Configuration
import KafkaMessages

// An eligible leader (KIP-966) has left the in-sync set but still has all committed records, because nothing is
// committed while the set is smaller than `min.insync.replicas`. That holds only if the controller and all leaders use
// the same value. So while the feature is on, the default is set for the whole cluster and never per broker, and a
// change of the value clears the eligible leaders.

extension Draft {
    private static let minInSync = ClusterMinInSync.name

    /// Whether the controller keeps the replicas that could lead without being in sync.
    var keepsEligibleLeaders: Bool {
        image.features[SupportedFeature.eligibleLeaders, default: 0] > 0
    }

    /// Finalizes a feature at another level.
    mutating func setLevel(of feature: String, to level: Int16) {
        if feature == SupportedFeature.eligibleLeaders, level > 0 { unifyMinInSync() }
        if feature == SupportedFeature.eligibleLeaders, level == 0, keepsEligibleLeaders {
            forgetEligibleLeaders(of: .allBrokers)
        }
        let birth = feature == SupportedFeature.clusterVersion && level > 0 ? drawBirth() : nil
        let isFirst = !image.usesOwnRecords
        let hadImpliedValues: Bool = image.clusterVersion >= ImpliedValues.clusterLevel
        add(.featureLevel(FeatureLevelRecord(name: feature, level: level, birth: birth)))
        if !hadImpliedValues, image.clusterVersion >= ImpliedValues.clusterLevel {
            implyStoredValues()
        }
        if feature == SupportedFeature.clusterVersion, level > 0, isFirst { adoptMinInSync() }
    }

    private mutating func unifyMinInSync() {
        if ClusterMinInSync(in: image) == nil { copyMinInSync() }
        let single = image.configs.keys.filter { $0.kind == .broker && $0 != .allBrokers }.sorted()
        for broker in single where image.overrides(of: broker)[Self.minInSync] != nil {
            add(.config(ConfigRecord(broker, name: Self.minInSync, value: nil)))
        }
    }

    /// Checks that a change of configs leaves one `min.insync.replicas` for all brokers.
    func checkMinInSync(
        _ changes: [ConfigChange], of resource: ConfigResource
    ) throws(ClusterError) {
        guard keepsEligibleLeaders, resource.kind == .broker,
            let change = changes.first(where: { $0.name == Self.minInSync })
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

    /// Whether a config must be kept when a request replaces all configs and omits this one.
    func mustStay(_ name: String, of resource: ConfigResource) -> Bool {
        keepsEligibleLeaders && resource == .allBrokers && name == Self.minInSync
    }

    /// Forgets the eligible leaders of the topics for which `min.insync.replicas` has changed.
    mutating func noteChange(of name: String, for resource: ConfigResource) {
        guard keepsEligibleLeaders, name == Self.minInSync,
            resource.kind == .topic || resource == .allBrokers
        else { return }
        forgetEligibleLeaders(of: resource)
    }

    /// Clears the eligible leaders of one topic, or of all topics for `.allBrokers`.
    ///
    /// A partition with an empty in-sync set keeps them: it commits nothing, so they still have all committed records.
    private mutating func forgetEligibleLeaders(of resource: ConfigResource) {
        let topics =
            resource == .allBrokers
            ? image.topics.all.sorted { $0.id < $1.id }
            : image.topics[resource.name].map { [$0] } ?? []
        let changes = topics.flatMap { topic in
            topic.allPartitions.enumerated().compactMap { index, partition in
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
            let record: ClearElrRecord = .init(topicName: resource.name)
            return add(.clearEligibleLeaders(record))
        }
        for change in changes { add(.partitionChange(change)) }
    }
}
