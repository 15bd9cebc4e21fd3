/// The values that a topic has without a user having set them, such as `cleanup.policy=compact` of a table with a primary key.
///
/// Tools that keep topics as code remove each setting that a topic shows as its own and that they have not declared. So
/// an implied value is stored under its setting's name with a ``prefix``, and is that topic's default: it wins over the
/// brokers' settings, a user's value wins over it, DescribeConfigs reports it as a default, and AlterConfigs keeps it.
/// Requests name it with the prefix too, which is how the HTTP API and `strom mirror` give it to a topic.
///
/// `MetadataImage.overrides(of:)` has them applied, so only code that stores or describes settings knows of them.
package enum ImpliedValues {
    package static let prefix: String = "strom.implied."

    /// The level of `strom.cluster.version` from which all nodes know them; below it they are stored as a user's values.
    package static let clusterLevel: Int16 = 5

    /// Returns the name under which a cluster at this level stores the implied value of a setting.
    package static func name(for setting: String, at level: Int16 = clusterLevel) -> String {
        level < clusterLevel || isMark(setting) ? setting : prefix + setting
    }

    /// Returns the name of the setting to which an override belongs.
    package static func setting(of name: String) -> String {
        name.hasPrefix(prefix) ? String(name.dropFirst(prefix.count)) : name
    }

    /// Returns the stored overrides of a topic, with the implied value for each setting that has no other.
    package static func applied(to stored: [String: String]) -> [String: String] {
        var overrides: [String: String] = stored
        for (name, value) in stored where name.hasPrefix(prefix) {
            overrides[setting(of: name)] = stored[setting(of: name)] ?? value
        }
        return overrides
    }

    /// Whether a setting is a mark, which only Strom's tools set; it counts as implied, but is stored under its own name.
    package static func isMark(_ setting: String) -> Bool {
        setting.hasPrefix(TopicSettings.mirrorName) || setting.hasPrefix("strom.table.")
    }

    /// The settings that a declaration does not take back by leaving them out: their values become implied.
    ///
    /// Such a setting has only one value, so a SET or a DELETE also removes the implied one.
    package static let lasting: [String] = [
        TopicSettings.protectionName, TopicSettings.disklessName, TopicSettings.mergeName,
        TopicSettings.partitionerName,
    ]

    /// The settings for which a created table implies -1, if only its log keeps its rows.
    package static let retention: [String] = ["retention.ms", "retention.bytes"]

    /// Returns the changes for an AlterConfigs that leaves out one of a topic's stored overrides.
    package static func changes(
        omitting name: String, _ value: String, of topic: TopicDefinition, at level: Int16
    ) -> [ConfigChange] {
        guard TopicSettings.row(name) != nil, !topic.keeps(name) else { return [] }
        let hasFixedKeys: Bool =
            topic.isCreatedTable || topic.isMerged || topic.state.scaling?.visibleCount != nil
        guard lasting.contains(name), value.lowercased() != TopicSettings.row(name)?.fallback,
            name != TopicSettings.partitionerName || hasFixedKeys
        else { return [ConfigChange(name, .delete, nil)] }
        guard level >= clusterLevel else { return [] }
        return [ConfigChange(name, .delete, nil), ConfigChange(prefix + name, .set, value)]
    }

    /// Whether a change also removes the implied value of its setting.
    ///
    /// A DELETE does where the topic has no other value, except for those that make a table what it is.
    static func isRemoved(by change: ConfigChange, from stored: [String: String]) -> Bool {
        lasting.contains(change.name)
            || change.operation == .delete && stored[change.name] == nil
                && change.name != "cleanup.policy"
                && (!change.name.hasPrefix(TopicSettings.mergeName)
                    || change.name == TopicSettings.expiryName)
    }
}

extension TopicDefinition {
    /// Whether an override counts as implied although it has no prefix: a mark, or what an input has from its table.
    func keeps(_ name: String) -> Bool {
        ImpliedValues.isMark(name)
            || mergeInput != nil && !ThrottledReplicas.settingNames.contains(name)
    }
}
