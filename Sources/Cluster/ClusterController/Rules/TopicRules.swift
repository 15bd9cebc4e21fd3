import ClusterMetadata
import Configuration

/// The one place that decides what may be done with a topic: creating, altering, growing, rescaling and deleting it.
///
/// This file has an entry for each of these. The rules for combining settings are in `TopicRules+Settings.swift`, those
/// for lake tables and diskless topics in `TopicRules+Lake.swift` and `TopicRules+Diskless.swift`, and the feature levels
/// that settings need in `TopicRules+Levels.swift`. The operator's own rules are in ``TopicPolicy``.
/// docs/reference/topic-features.md shows the answers for each pair of features.
///
/// The controller does not see records. So during a topic's first rescaling, the leaders check that no row is in another
/// partition than its key's hash names, and the rescaling does not switch while one is; see `PlacementCheck`.
struct TopicRules {
    /// The settings that a topic is to have.
    struct Proposal {
        let topic: String
        /// Its implied values are applied.
        let overrides: [String: String]
        /// The overrides that they replace; nil for a new topic.
        let replaced: [String: String]?
        let new: TopicConfiguration
        let old: TopicConfiguration?

        /// Whether an existing topic gets another value for a setting.
        func changes(_ name: String) -> Bool {
            replaced.map { $0[name] != overrides[name] } ?? false
        }
    }

    let draft: Draft

    /// The ends of so many parents fit into one override.
    private static let maxParents: Int = 1500

    var image: MetadataImage { draft.image }

    var policy: TopicPolicy {
        TopicPolicy(image.overrides(of: .allBrokers), given: draft.configuration.layers.given)
    }

    /// Returns the overrides of a new topic, as they are stored.
    func overrides(ofNew topic: String, _ configs: [(name: String, value: String?)])
        throws(ClusterError) -> [String: String]
    {
        for (name, value) in configs {
            if let refusal = image.migrationRefusal(of: name, value) { throw refusal }
        }
        let given: [String: String?] = Dictionary(configs.map { ($0.name, $0.value) }) { $1 }
        do throws(SettingError) {
            let wanted: TopicDefinition = TopicDefinition(
                ImpliedValues.applied(to: try TopicSettings.check(given)))
            let implied: [(String, String?)] = impliedValues(ofNew: wanted).map {
                (ImpliedValues.name(for: $0, at: image.clusterVersion), $1)
            }
            let overrides: [String: String] = try TopicSettings.check(
                given.merging(implied) { given, _ in given })
            try check(proposal(overrides, for: topic, replacing: nil))
            return overrides
        } catch {
            throw .invalidConfig(error.message)
        }
    }

    /// Returns the values that a new topic implies, unless its request names others.
    func impliedValues(ofNew topic: TopicDefinition) -> [String: String] {
        var values: [String: String] = [:]
        if topic.isMerged {
            values = TopicSettings.defaultsOfMerged
            values[TopicSettings.mergeValidationName] = "true"
            if image.clusterVersion >= ImpliedValues.clusterLevel, !topic.isMirror {
                values[TopicSettings.keyFormName] = TopicSettings.openKeyForm
            }
        }
        // The topic must keep its kind when the brokers' default changes.
        if draft.configuration.diskless.isDefault { values[TopicSettings.disklessName] = "true" }
        return values
    }

    /// Throws unless an existing topic may get these stored overrides.
    func checkAlteration(of topic: String, to overrides: [String: String]) throws(ClusterError) {
        let present: [String: String] = image.overrides(of: .topic(topic))
        let change: Proposal = proposal(overrides, for: topic, replacing: present)
        do throws(SettingError) { try check(change) } catch { throw .invalidConfig(error.message) }
        if change.new.definition.mergeInput == nil {
            try policy.checkRetention(of: topic, change.new, replacing: change.old)
        }
        // A move goes on while the cluster is closed.
        if Set(present.keys).union(change.overrides.keys).contains(where: {
            change.changes($0) && !ThrottledReplicas.settingNames.contains($0)
        }) {
            try draft.checkClosure(against: .settings)
        }
        if let table = change.new.definition.mergeInput?.table,
            Set(present.keys).union(change.overrides.keys).contains(where: {
                change.changes($0) && !Draft.separateSettings.contains(where: $0.hasPrefix)
            })
        {
            throw .policyViolation(
                "The topic is the input of the merged table \(table), and has its settings. Change them there."
            )
        }
        // A mirror takes no markers from this cluster's coordinators, so its open transactions would never be committed.
        if change.new.definition.isMirror, change.old?.definition.isMirror == false {
            throw .invalidConfig(
                "Only a new topic can become a copy. Create it with strom.mirror=true.")
        }
    }

    /// Throws unless a topic may get empty partitions, to which producers then send some of its keys.
    ///
    /// `isEmpty` says that its leaders have no record, which only a created table needs to know.
    func checkGrowth(of topic: TopicImage, isEmpty: Bool = false) throws(ClusterError) {
        try draft.checkClosure(against: .partitions)
        guard topic.name != SchemasTopic.name || !SchemasTopic.isOwn(in: image) else {
            throw .policyViolation("The schema registry needs _schemas to have one partition.")
        }
        try checkNeitherMergedNorInput(topic)
        let settings: TopicConfiguration = resolve(image.overrides(of: .topic(topic.name)))
        let hasFixedKeys: Bool =
            topic.definition.isCreatedTable
            ? settings.isKeyed && topic.definition.partitioning != .custom && !isEmpty
            : settings.cleanupPolicy == .compact && topic.definition.partitioning.isHash
        guard !topic.definition.keepsChanges, !hasFixedKeys, topic.scaling?.visibleCount == nil
        else {
            throw .policyViolation(
                "With more partitions, keys would move away from their old rows. `strom topic rescale` moves the rows too."
            )
        }
    }

    /// Throws unless a topic may be rescaled to so many partitions, which moves the rows of its keys there.
    func checkRescaling(of topic: TopicImage, to count: Int) throws(ClusterError) {
        try draft.checkClosure(against: .partitions)
        try checkNeitherMergedNorInput(topic)
        let definition: TopicDefinition = topic.definition
        let present: Int = topic.partitions.count
        let obstacle: String? =
            if !image.usesOwnRecords {
                "Rescaling needs `strom cluster upgrade`, after which no node can return to Apache Kafka."
            } else if let attempt = topic.scaling?.attempt {
                "The topic is being rescaled to \(attempt.children.upperBound) partitions. Wait for that, or cancel it."
            } else if topic.isInternal || topic.name == SchemasTopic.name {
                "The brokers' own topics cannot be rescaled."
            } else if definition.isMirror {
                "A mirror has the partitions of its source. Finish it first."
            } else if !isOnlyCompacted(topic) {
                "Rescaling needs cleanup.policy=compact without delete, because it copies each key's row from the log."
            } else if !definition.partitioning.isHash {
                "Rescaling must know where each key belongs. Set \(TopicSettings.partitionerName) to the producers' hash: murmur2, crc32 or fnv1a."
            } else if !definition.state.divergedKeys.isEmpty {
                "The \(definition.state.divergedKeys.problem(of: topic.name)). Run `strom topic repair-keys \(topic.name)` first."
            } else if count <= present || !count.isMultiple(of: present) {
                "The topic has \(present) partition(s), so it can be rescaled to \(2 * present), \(3 * present) or another multiple."
            } else if present > Self.maxParents {
                "A topic with more than \(Self.maxParents) partitions cannot be rescaled."
            } else if count - present >= draft.room - 8 {
                // The new partitions and a few other records must fit into one batch of the metadata log.
                "Excessively large number of partitions per request."
            } else {
                nil
            }
        if let obstacle { throw .policyViolation(obstacle) }
        try policy.checkGrowth(of: topic.name, to: count)
    }

    private func checkNeitherMergedNorInput(_ topic: TopicImage) throws(ClusterError) {
        guard topic.definition.role != .plain else { return }
        throw .policyViolation(
            "A merged table and its input keep their number of partitions, because each row has the offset of its change."
        )
    }

    private func isOnlyCompacted(_ topic: TopicImage) -> Bool {
        resolve(image.overrides(of: .topic(topic.name))).cleanupPolicy == .compact
    }

    /// Returns the settings of a topic with these overrides, by the controller's own defaults.
    func resolve(_ overrides: [String: String]) -> TopicConfiguration {
        TopicConfiguration(
            overrides: ImpliedValues.applied(to: overrides), broker: draft.brokerLayers)
    }

    private func proposal(
        _ overrides: [String: String], for topic: String, replacing present: [String: String]?
    ) -> Proposal {
        Proposal(
            topic: topic, overrides: ImpliedValues.applied(to: overrides), replaced: present,
            new: resolve(overrides),
            old: present.map(resolve))
    }
}

extension Draft {
    var rules: TopicRules { TopicRules(draft: self) }
}
