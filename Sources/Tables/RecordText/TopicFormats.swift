package import Configuration
package import KafkaClient
import KafkaMessages
package import SchemaClient
package import SchemaFormats

/// What the settings of a topic say about its keys and values.
package struct TopicFormats {
    /// Whether the broker has refused to tell the settings.
    package private(set) var isRefused: Bool = false
    package let topic: String
    private let settings: [String: String]

    package init(of topic: String, settings: [String: String]) {
        self.topic = topic
        self.settings = settings
    }

    /// Asks a broker; a user who may not describe the settings gets the defaults.
    package init(of topic: String, by client: KafkaClient) throws(ClientError) {
        let names: [String] =
            [
                KeyFormat.setting, IndexedField.setting, TopicSettings.changesName,
                TopicSettings.mergeName, "cleanup.policy", TopicSettings.keyFormName,
                TopicSettings.rowValidationName, TopicSettings.mergeValidationName,
                "strom.lake", "strom.lake.mode", "strom.lake.key", "strom.lake.value",
            ] + RecordPart.allCases.map(Self.strategySetting)
        var settings: [String: String] = [:]
        var isRefused = false
        do throws(ClientError) {
            for config in try client.configs(of: .topic(topic), keys: names) {
                settings[config.name] = config.value
            }
        } catch {
            guard error.isAnswer else { throw error }
            isRefused = true
        }
        self.init(of: topic, settings: settings)
        self.isRefused = isRefused
    }

    /// The format of keys without a schema; nil if the topic names none.
    package var keyFormat: KeyFormat? { settings[KeyFormat.setting].flatMap(KeyFormat.init) }

    /// The parts that carry no schema id, because readers decode them by their subject's newest version.
    package var plainParts: [RecordPart] {
        RecordPart.allCases.filter { settings["strom.lake.\($0.rawValue)"] == "latest" }
    }

    /// Whether a record replaces the row of its key.
    package var isKeyed: Bool { TopicConfiguration(overrides: settings).isKeyed }

    /// Whether compaction removes the older records of a key.
    package var isCompacted: Bool { TopicConfiguration(overrides: settings).isCompacted }

    /// The text of the one form in which the table takes keys; nil if it takes any.
    package var keyForm: String? { TopicDefinition(settings).checkedKeyForm }

    /// Why a merged table takes exported records only if the user insists; nil if it is known to have no sums.
    package var objectionToCopies: String? {
        let sums: [String] = TopicDefinition(settings).sums
        guard isRefused || !sums.isEmpty else { return nil }
        let fields: String = isRefused ? ", if it has any" : " of \(sums.joined(separator: ", "))"
        return
            "\(topic) adds each record to its sums\(fields), and these exported records may hold sums already. "
            + "A copy is right only if it has just the current row of each key, and the table lacks those keys"
    }

    /// Whether the brokers write a lake table of it.
    package var hasLakeTable: Bool { TopicDefinition(settings).lake != nil }

    /// Whether the brokers keep an index of its keys.
    package var hasIndex: Bool { TopicDefinition(settings).index != nil }

    /// The schemas of its keys or its values, by its subject name strategy.
    package func schemas(of part: RecordPart, _ catalog: SchemaCatalog) -> PartSchemas {
        let name = settings[Self.strategySetting(of: part)]?.split(separator: ".").last ?? ""
        return PartSchemas(part, of: topic, .init(rawValue: String(name)) ?? .topicName, catalog)
    }

    private static func strategySetting(of part: RecordPart) -> String {
        "confluent.\(part.rawValue).subject.name.strategy"
    }
}
