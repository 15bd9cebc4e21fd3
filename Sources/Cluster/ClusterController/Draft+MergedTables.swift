package import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls

/// A merged table is two topics. Its input has the table's settings, except those that make a table.
extension Draft {
    /// The beginnings of the names of settings that an input does not take from its table.
    private static let ownSettings: [String] =
        [
            TopicSettings.mergeName, TopicSettings.lakeName, TopicSettings.changesName,
            TopicSettings.definitionName, TopicSettings.keyFormName, IndexedField.setting,
            "cleanup.policy",
        ] + separateSettings

    /// A mirror is finished, and a move is throttled, topic by topic.
    static let separateSettings: [String] =
        ThrottledReplicas.settingNames + [TopicSettings.mirrorName]

    /// Returns the value that the input gets for one of its table's settings.
    private static func shared(_ name: String, _ value: String?) -> (String, String?)? {
        let setting: String = ImpliedValues.setting(of: name)
        guard TopicSettings.row(setting) != nil, !ownSettings.contains(where: setting.hasPrefix)
        else {
            return nil
        }
        return (name, setting == TopicSettings.deletesName && value == "ignore" ? nil : value)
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

    /// Notes the time if a topic has just begun to expire rows, and forgets it if the topic has ceased to.
    mutating func noteExpiry(of resource: ConfigResource, now: Timestamp) {
        guard resource.kind == .topic, let topic = image.topics[resource.name],
            topic.definition.expiresRows == (topic.definition.state.expiryStartMs == nil)
        else { return }
        set(
            .expiryStart(milliseconds: topic.definition.expiresRows ? now.rawValue : nil), of: topic
        )
    }

    /// Notes that an input has just been deleted, and forgets the oldest such note if there are too many.
    mutating func noteDeletion(ofInput name: String) {
        let notes: [(offset: Int64, name: String)] = image.configs.keys.compactMap { resource in
            image.deletion(ofInput: resource.name).map { ($0, resource.name) }
        }
        if notes.count >= Self.maxDeletedInputs, let oldest = notes.min(by: <) {
            forgetDeletion(ofInput: oldest.name)
        }
        let offset: String = "\(offsetOfNextRecord.rawValue)"
        add(.config(ConfigRecord(.topic(name), name: MetadataImage.deletionName, value: offset)))
    }

    /// Removes the note about a deleted input, if its name has one.
    mutating func forgetDeletion(ofInput name: String) {
        guard image.deletion(ofInput: name) != nil else { return }
        add(.config(ConfigRecord(.topic(name), name: MetadataImage.deletionName, value: nil)))
    }

    /// The notes take about 200 bytes each, and stay until their names are used again.
    private static let maxDeletedInputs: Int = 1000
}

extension MetadataImage {
    /// The only override that a name without a topic can have.
    fileprivate static let deletionName: String = "strom.merge.deleted"

    /// Returns the offset in the metadata log at which an input of this name was deleted; nil if the name has been used since.
    ///
    /// Producers that still run would create such a topic as a plain one, whose changes nothing merges.
    package func deletion(ofInput name: String) -> Int64? {
        guard name.hasSuffix(MergeInput.suffix) else { return nil }
        return overrides(of: .topic(name))[Self.deletionName].flatMap { Int64($0) }
    }
}
