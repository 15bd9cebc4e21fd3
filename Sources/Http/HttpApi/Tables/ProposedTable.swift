import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaMessages
import KafkaProtocol
import SchemaClient
import SchemaFormats
import Security
import TableReading
import TableWriting

/// A table as it would be after a statement that has not run, so that a dry run can check rows with the code that writes them.
struct ProposedTable {
    let topic: TopicImage
    let overrides: [String: String]
    /// The versions that the statement would register, with ids that no registry reaches.
    let schemas: [RegisteredSchema]
    /// Whether it has none of the records and schemas that a topic of its name may have.
    let isNew: Bool

    /// The members of a call's body that name such a statement.
    static let members: [String] = ["create", "replace", "widen"]

    /// Returns nil if the body names no statement, or one that changes nothing.
    static func named(in body: JSON, _ call: ApiCall) throws -> ProposedTable? {
        let given: [String] = members.filter { body[$0]?.isNull == false }
        guard let member = given.first, let statement = body[member] else { return nil }
        guard given.count == 1 else {
            throw ApiError(400, "the body can have only one of \(members.joined(separator: ", "))")
        }
        let name: String = call.parameters[0]
        try call.require(.write, onTopic: name)
        guard member != "widen" else {
            return try widened(for: DefinitionCalls.columns(member, in: body), call)
        }
        _ = try BodyValue(body)[member].object(TableCreation.members + ["adopt"])
        let old: TableOutline? = member == "replace" ? try TableReplacement(call).outline() : nil
        let creation: TableCreation = try TableCreation(statement, replacing: old, call)
        // A topic that becomes the table keeps its own settings.
        let own: [String: String] =
            old == nil ? call.broker.image.storedOverrides(of: .topic(name)) : [:]
        var stored: [String: String] = creation.settings.merging(
            own.filter { ImpliedValues.setting(of: $0.key) != "cleanup.policy" }
        ) { $1 }
        stored.merge(creation.marks(firstVersions: "1,1")) { $1 }
        let schemas: [RegisteredSchema] = creation.schemas.compactMap {
            version(1, of: $0.part, $0.schema, in: $0.part.subject(of: name))
        }
        let table: ProposedTable = ProposedTable(
            topic: image(of: name, with: stored), overrides: ImpliedValues.applied(to: stored),
            schemas: schemas, isNew: true)
        if call.query.text("filter") != nil {
            try call.require(.delete, onTopic: name)
            if let objection = table.topic.objectionToDeletions(under: table.configuration(call)) {
                throw ApiError(409, objection.reason, advice: objection.advice)
            }
        }
        return table
    }

    /// What holds for its topic, with the broker's defaults.
    func configuration(_ call: ApiCall) -> TopicConfiguration {
        let broker: BrokerCore = call.broker
        return TopicConfiguration(
            overrides: overrides,
            broker: broker.image.layers(
                ofBroker: broker.configuration.nodeID, given: broker.configuration.layers.given))
    }

    private static func widened(for columns: [DeclaredColumn], _ call: ApiCall) throws
        -> ProposedTable?
    {
        let table: any WritableTable = try TableReader(for: call).forWriting()
        var alteration: TableAlteration = try TableAlteration(of: table)
        for column in columns { try alteration.widen(for: column) }
        // A write would first register the schema that has all columns; see ``ValueSubject/completedTable(for:)``.
        let completed: TableSchema? = table.versions.flatMap {
            $0.lackedNames.isEmpty ? nil : $0.merged
        }
        guard let schema = alteration.newSchema ?? completed,
            let topic = call.broker.image.topics[table.topicID],
            let version = version(
                (table.versions?.newestNumber ?? 0) + 1, of: .value, schema.registered(),
                in: try ValueSubject(of: table, call).name)
        else { return nil }
        var overrides: [String: String] = call.broker.image.overrides(of: .topic(topic.name))
        overrides[TopicSettings.schemaName] =
            DeclaredVersion(guid: version.guid?.text ?? "", after: nil).text
        return ProposedTable(topic: topic, overrides: overrides, schemas: [version], isNew: false)
    }

    private static func version(
        _ number: Int, of part: RecordPart, _ schema: RegisteredSchema, in subject: String
    ) -> RegisteredSchema? {
        let id: Int32 = Int32.max - (part == .key ? 1 : 2)
        var version: RegisteredSchema? = RegisteredSchema(
            .object([
                ("subject", .string(subject)), ("version", JSON(number)), ("id", JSON(id)),
                ("schemaType", .string(schema.type)), ("schema", .string(schema.text)),
                ("references", .array(schema.references.map(\.json))),
            ]))
        version?.guid = .guid(UInt128(id))
        version?.timestamp = 0
        return version
    }

    /// A topic with one partition, which no broker has.
    private static func image(of name: String, with stored: [String: String]) -> TopicImage {
        let id: Uuid = Uuid(high: 1, low: 1)
        let partition: PartitionImage = PartitionImage(
            replicas: [], isr: [], leader: -1, leaderEpoch: .none, partitionEpoch: 0,
            directories: [])
        var image: MetadataImage = MetadataImage(clusterID: "")
        image.apply(.topic(TopicRecord(name: name, id: id)))
        image.apply(.partition(PartitionRecord(partition, index: 0, topic: id)))
        for (key, value) in stored {
            image.apply(.config(ConfigRecord(.topic(name), name: key, value: value)))
        }
        guard let topic = image.topics[id] else { preconditionFailure("it was just added") }
        return topic
    }
}
