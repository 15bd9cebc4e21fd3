import ClusterMetadata
package import Configuration

/// The level of a feature flag that a topic needs.
///
/// The controller finalizes it when the first topic needs it, and nodes that lack it cannot join afterwards.
package struct RequiredLevel {
    package let name: String
    package let level: Int16
    /// What has asked for it, for messages.
    let cause: String

    /// Returns the levels that a topic with these settings needs, with the lower ones first.
    package static func all(of topic: TopicConfiguration) -> [RequiredLevel] {
        var all: [RequiredLevel] = PartitionBacking(topic.definition).feature.map { [$0] } ?? []
        func add(_ name: String, level: Int16 = 1, for cause: String) {
            all.append(RequiredLevel(name: name, level: level, cause: cause))
        }
        if topic.validation.isOn {
            let part: String = topic.validation.checksValues ? "value" : "key"
            add(
                SupportedFeature.validationVersion, for: "confluent.\(part).schema.validation")
        }
        if topic.definition.lakeSettings != nil {
            add(SupportedFeature.lakeVersion, for: TopicSettings.lakeName)
        }
        if topic.tableShape?.isUpsert == true {
            add(SupportedFeature.lakeVersion, level: 2, for: "an upsert table")
        }
        return all
    }
}

/// The rules that keep a setting out of a cluster in which a node of an earlier version would ignore it.
extension TopicRules {
    func checkLevels(_ change: Proposal) throws(SettingError) {
        for feature in missingFeatures(of: change.topic, change.new) {
            if let reason = draft.unsupported(
                FeatureUpdate(feature.name, to: feature.level, .upgrade))
            {
                throw .conflict(
                    [feature.cause],
                    "\(feature.cause) needs a newer version of Strom on all nodes. \(reason)")
            }
            try draft.checkUpgraded(for: feature.cause)
        }
        for (name, value) in change.overrides.sorted(by: { $0.key < $1.key }) {
            if name.hasPrefix(ImpliedValues.prefix) {
                try draft.checkUpgraded(for: name, to: ImpliedValues.clusterLevel)
            }
            guard let row = TopicSettings.row(name), value.lowercased() != row.fallback else {
                continue
            }
            try draft.checkUpgraded(for: name, to: row.clusterLevel)
        }
        for (_, function) in change.new.definition.functions.sorted(by: { $0.key < $1.key }) {
            try draft.checkUpgraded(
                for: "the function \(function.rawValue)", to: function.clusterLevel)
        }
    }

    /// Returns the features that must be finalized before a topic gets these settings.
    func missingFeatures(of topic: String, _ settings: TopicConfiguration) -> [RequiredLevel] {
        RequiredLevel.all(of: settings).filter { feature in
            // An existing lake table keeps its shape, whatever the settings imply.
            image.features[feature.name, default: 0] < feature.level
                && (feature.level == 1 || fixedShape(of: topic) == nil)
        }
    }

    /// Why the feature for validation cannot be downgraded; nil if no topic validates schemas.
    var needOfValidation: String? {
        image.topics.sortedNames.first { name in
            let overrides: [String: String] = image.overrides(of: .topic(name))
            return !overrides.isEmpty && resolve(overrides).validation.isOn
        }.map { "The topic \($0) validates schemas." }
    }
}

extension Draft {
    /// Refuses a setting that would prevent a downgrade, or that nodes of the previous version would ignore.
    func checkUpgraded(for setting: String, to level: Int16 = SupportedFeature.oldestClusterVersion)
        throws(SettingError)
    {
        guard image.clusterVersion < level else { return }
        throw .conflict(
            [setting],
            "\(setting) needs `strom cluster upgrade`, after which no node can return to the previous version"
        )
    }
}
