import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaProtocol
import TableFiles
import TableReading
import TableWriting

/// What stays of a table when its rows and columns are replaced.
struct TableOutline {
    let topic: String
    /// The id of the topic that has the old rows.
    let id: Uuid
    let key: [String]
    let generator: SchemaGenerator
    let partitions: Int32
    let replicas: Int16
    /// The overrides as they are stored.
    let settings: [String: String]

    /// The beginnings of the names of settings that say how the old records become rows, or that a new table implies anew.
    private static let ofRecords: [String] =
        ["key", "value", "unwrap", "mapping"].map { "\(TopicSettings.lakeName).\($0)" }
        + [KeyFormat.setting] + ThrottledReplicas.settingNames

    /// The beginnings of the names of settings that only a table with the same key inherits.
    private static let ofKey: [String] = [
        "cleanup.policy", IndexedField.setting, TopicSettings.changesName,
        TopicSettings.deletesName, TopicSettings.mergeName, TopicSettings.partitionerName,
        "strom.lake.mode", "strom.lake.history",
    ]

    /// Returns the key, or throws if the new columns lack it.
    func key(among columns: [DeclaredColumn]) throws -> [String] {
        guard let missing = key.first(where: { name in !columns.contains { $0.name == name } })
        else { return key }
        throw ApiError(
            422, "the new columns of \(topic) lack \(missing), which is in its primary key",
            advice: "Name another primary key, or an empty one for none.")
    }

    /// Returns the stored overrides that the new table gets.
    func settings(forKey newKey: [String], withIndex: Bool) -> [String: String] {
        let left: [String] =
            Self.ofRecords + (newKey == key ? [] : Self.ofKey)
            + (withIndex ? [] : [IndexedField.setting])
        return settings.filter { name, value in
            let setting: String = ImpliedValues.setting(of: name)
            let isImpliedAnew: Bool =
                name != setting && value == "-1" && ImpliedValues.retention.contains(setting)
            return TopicSettings.row(setting) != nil && !ImpliedValues.isMark(setting)
                && !left.contains(where: setting.hasPrefix) && !isImpliedAnew
        }
    }
}

extension TableOutline {
    /// Describes a table, and tells whether it has columns.
    static func of(_ topic: TopicImage, _ call: ApiCall) throws -> (Self, hasColumns: Bool) {
        let description: JSON = try TableReader(of: topic.name, RowQuery(), for: call).describe()
        let list: TableColumnList = TableColumnList(description)
        let outline: Self = Self(
            topic: topic.name, id: topic.id, key: list.key,
            generator: description["format"]?.string.flatMap(SchemaGenerator.init)
                ?? (description["valueMode"]?.string == "latest" ? .plainJSON : .avro),
            sizeOf: topic, settings: call.broker.image.storedOverrides(of: .topic(topic.name)))
        return (outline, list.hasSchema)
    }

    /// Reads the ``mark`` of a temporary topic; nil for any other topic.
    init?(markOf stage: TopicImage, in image: MetadataImage) {
        guard let text = image.overrides(of: .topic(stage.name))[TopicSettings.replacementName],
            stage.definition.mergeInput == nil, let json = JSON(reading: Array(text.utf8)),
            let topic = json["topic"]?.string,
            let id = json["topicId"]?.string.flatMap({ Uuid($0) }),
            let generator = json["format"]?.string.flatMap(SchemaGenerator.init)
        else { return nil }
        let settings = (json["settings"]?.members ?? []).map { ($0, $1.string ?? "") }
        self.init(
            topic: topic, id: id, key: json["key"]?.items?.compactMap(\.string) ?? [],
            generator: generator, sizeOf: stage, settings: Dictionary(settings) { $1 })
    }

    private init(
        topic: String, id: Uuid, key: [String], generator: SchemaGenerator,
        sizeOf sized: TopicImage, settings: [String: String]
    ) {
        self.init(
            topic: topic, id: id, key: key, generator: generator,
            partitions: Int32(sized.partitions.count),
            replicas: Int16(sized.partition(0)?.replicas.count ?? -1), settings: settings)
    }

    /// Returns the value of `strom.table.replacement` for a table that replaces this one.
    func mark(of table: TableCreation, key: [String]) -> String {
        let settings = table.settings.sorted { $0.key < $1.key }.map { ($0, JSON.string($1)) }
        return JSON.object([
            ("topic", .string(topic)), ("topicId", .string("\(id)")),
            ("key", .array(key.map(JSON.string))), ("format", .string(table.generator.rawValue)),
            ("settings", .object(settings)),
        ]).text
    }
}
