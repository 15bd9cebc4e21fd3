import ClusterMetadata
import Configuration

/// A merged table is two topics. Its input has the table's settings, except those that make a table.
extension Draft {
    /// The beginnings of the names of settings that an input does not take from its table.
    private static let ownSettings: [String] =
        [
            TopicSettings.mergeName, TopicSettings.lakeName, TopicSettings.changesName,
            TopicSettings.definitionName, IndexedField.setting, "cleanup.policy",
        ] + separateSettings

    /// A mirror is finished, and a move is throttled, topic by topic.
    static let separateSettings: [String] =
        ThrottledReplicas.settingNames + [TopicSettings.mirrorName]

    /// Returns the value that the input gets for one of its table's settings.
    private static func shared(_ name: String, _ value: String?) -> (String, String?)? {
        guard TopicSettings.row(name) != nil, !ownSettings.contains(where: name.hasPrefix) else {
            return nil
        }
        return (name, name == TopicSettings.deletesName && value == "ignore" ? nil : value)
    }

    static func overrides(ofInputOf table: String, _ overrides: [String: String]) -> [String:
        String]
    {
        var input: [String: String] = [
            TopicState.mergedTableName: table, "cleanup.policy": "delete",
        ]
        for case let (name, value)? in overrides.map(shared) { input[name] = value }
        input[TopicSettings.mirrorName] = overrides[TopicSettings.mirrorName]
        return input
    }

    /// Returns the new values of a resource, and those of its input if it is a merged table.
    func withInput(_ values: [(String, String?)], of resource: ConfigResource) -> [(
        ConfigResource, [(String, String?)]
    )] {
        guard resource.kind == .topic, let input = image.input(of: resource.name) else {
            return [(resource, values)]
        }
        return [(resource, values), (.topic(input.name), values.compactMap(Self.shared))]
    }

}
