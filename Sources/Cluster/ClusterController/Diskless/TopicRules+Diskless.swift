import ClusterMetadata
import Configuration

/// The rules for the settings of diskless topics.
extension TopicRules {
    /// A topic keeps its kind of storage, and a diskless one needs the tier.
    func checkDiskless(_ change: Proposal) throws(SettingError) {
        let name: String = TopicSettings.disklessName
        let new: TopicConfiguration = change.new
        try require(
            change.old.map { PartitionBacking($0.definition) == change.backing } ?? true,
            "\(name) cannot be changed after the topic was created. Create another topic, and copy the records"
        )
        guard change.backing == .wal else {
            return try require(
                new.definition.disklessRack == nil,
                "\(TopicSettings.disklessRackName) needs \(name)=true")
        }
        let hindrance: String =
            new.remoteStorageEnable ? "remote.log.copy.disable=true" : "remote.storage.enable=false"
        try require(
            new.copiesToTier,
            "a diskless topic cannot have \(hindrance), because only the object store keeps its records"
        )
    }

    /// A new diskless topic needs a store that can hold write-ahead logs.
    func checkStore(of change: Proposal, hasStore: Bool) throws(SettingError) {
        let name: String = TopicSettings.disklessName
        if change.backing == .wal, change.old == nil,
            let problem = hasStore
                ? draft.configuration.diskless.storeProblem : "strom.tier is not set"
        {
            throw .conflict([name], "\(name) needs a suitable object store, but \(problem)")
        }
    }
}

extension PartitionBacking {
    /// The setting that makes a topic with this backing use the tier.
    var tieringSetting: String {
        self == .wal ? TopicSettings.disklessName : "remote.storage.enable"
    }

    /// The feature that a topic with this backing uses.
    var feature: RequiredLevel? {
        guard self == .wal else { return nil }
        return RequiredLevel(
            name: SupportedFeature.disklessVersion, level: 1, cause: TopicSettings.disklessName)
    }
}
