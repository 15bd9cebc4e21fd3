package import ClusterMetadata
import Configuration
import KafkaMessages

/// Gives the topics from below ``ImpliedValues/clusterLevel`` the implied values and the marks that new ones get.
///
/// Those topics store the values as if a user had set them. The controller converts them with the level, or when it restores them. Only a topic's
/// schemas tell whether it is a created table, so the leader of `_schemas` reports those afterwards.
extension Draft {
    /// Converts the topics that the metadata describes fully, and asks for the created tables.
    package mutating func implyStoredValues() {
        for topic in InternalTopic.all(configuration) {
            imply(
                Dictionary(uniqueKeysWithValues: topic.values).compactMapValues { $0 },
                of: topic.name)
        }
        if SchemasTopic.isOwn(in: image) {
            let stored: [String: String] = SchemasTopic.storedConfigs(at: image.clusterVersion)
            set(
                stored.map { ($0, $1) }
                    + SchemasTopic.configs.filter { stored[$0.name] == nil }.map { ($0.name, nil) },
                of: .topic(SchemasTopic.name))
        }
        // A topic beyond the size of a batch keeps its values as its own.
        for name in image.topics.sortedNames
        where room > Self.maxRecordsOfTopic && image.mergedTable(of: name) == nil {
            imply(rules.impliedValues(ofNew: image.definition(of: name)), of: name)
        }
        setHasUnmarkedTables(image.topics[SchemasTopic.name] != nil)
    }

    /// A merged table and its input have fewer values that can become implied.
    private static let maxRecordsOfTopic: Int = 32

    /// Notes whether the leader of `_schemas` must look for created tables without a mark.
    package mutating func setHasUnmarkedTables(_ isTrue: Bool) {
        guard image.clusterVersion >= ImpliedValues.clusterLevel, image.hasUnmarkedTables != isTrue
        else { return }
        add(
            .config(
                ConfigRecord(
                    .cluster, name: MetadataImage.unmarkedTablesKey, value: isTrue ? "true" : nil)))
    }

    /// Marks a created table; all versions of its subjects count, as they did before.
    ///
    /// Only a broker knows whether the brokers' settings name a retention, which the table then keeps.
    package mutating func markTable(_ topic: TopicImage, keepsRetention: Bool = false) {
        guard image.hasUnmarkedTables, topic.mayBeUnmarkedTable else { return }
        let resource: ConfigResource = .topic(topic.name)
        let own: [String: String] = image.storedOverrides(of: resource)
        let isKeyed: Bool = own["cleanup.policy"]?.contains("compact") == true
        var values: [String: String] = [
            "cleanup.policy": isKeyed ? "compact" : "delete", "strom.lake.value": "latest",
            TopicSettings.partitionerName: "murmur2", "retention.ms": "-1", "retention.bytes": "-1",
        ].filter { $0.key == "cleanup.policy" || own[$0.key] == $0.value }
        values[IndexedField.setting] = own[IndexedField.setting]
        if !keepsRetention, image.mayKeepRows(of: topic) {
            set(ImpliedValues.retention.map { (ImpliedValues.name(for: $0), "-1") }, of: resource)
        }
        imply(values, of: topic.name)
        for (resource, values) in withInput([(TopicSettings.createdName, "1,1")], of: resource) {
            set(values, of: resource)
        }
    }

    /// Gives a created table without a hash the one that fits its keys.
    package mutating func imply(hash: String, for topic: TopicImage) {
        guard image.lacksHash(topic) else { return }
        set(
            [(ImpliedValues.name(for: TopicSettings.partitionerName), hash)], of: .topic(topic.name)
        )
    }

    /// Stores the form of a table's keys, unless the table has one that this does not extend.
    package mutating func note(keyForm text: String, of topic: TopicImage) {
        guard
            topic.definition.keyForm.map({ text.hasPrefix($0 + " ") }) ?? image.lacksKeyForm(topic)
        else { return }
        set([(TopicSettings.keyFormName, text)], of: .topic(topic.name))
    }

    /// Makes these the implied values of the settings that a topic has as its own; only a different value stays its own.
    private mutating func imply(_ values: [String: String], of topic: String) {
        let own: [String: String] = image.storedOverrides(of: .topic(topic))
        var changes: [(String, String?)] = []
        for (name, value) in values where own[name] != nil {
            if own[name] == value { changes.append((name, nil)) }
            if own[name] == value || !ImpliedValues.lasting.contains(name) {
                changes.append((ImpliedValues.name(for: name), value))
            }
        }
        guard !changes.isEmpty else { return }
        for (resource, values) in withInput(changes, of: .topic(topic)) {
            set(values, of: resource)
        }
    }
}
