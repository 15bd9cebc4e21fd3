import Administration
import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaProtocol
import Security
import TableReading

/// The calls that list, create, replace and drop tables, with the caller's permissions.
enum CreationCalls {
    static var endpoints: [Endpoint] {
        let replacement: String = "/topics/{topic}/replacement"
        return [
            Endpoint("GET", "/sql-tables") { .json(try list($0)) },
            Endpoint("PUT", "/topics/{topic}/table") { try create($0) },
            Endpoint("DELETE", "/topics/{topic}/table", query: ["lake", "topicId", "dryRun"]) {
                .json(try drop($0))
            },
            Endpoint("GET", replacement) { .json(try TableReplacement($0).describe()) },
            Endpoint("PUT", replacement) { try TableReplacement($0).begin() },
            Endpoint("POST", replacement, pool: .writes) {
                .json(try TableReplacement($0).proceed())
            },
        ]
    }

    private static func list(_ call: ApiCall) throws -> JSON {
        let image: MetadataImage = call.broker.image
        let lacksMarks: Bool =
            image.hasUnmarkedTables || image.clusterVersion < ImpliedValues.clusterLevel
        var tables: [JSON] = []
        for name in image.topics.sortedNames
        where call.request.permissions.shows(.describe, onTopic: name) {
            guard let topic = image.topics[name], topic.definition.mergeInput == nil else {
                continue
            }
            let isCreated: Bool =
                try topic.definition.isCreatedTable
                || lacksMarks && topic.mayBeUnmarkedTable && image.topics[SchemasTopic.name] != nil
                    && TableSubjects(of: name, call).areGenerated()
            guard
                isCreated || topic.definition.isMerged || topic.definition.lake != nil
                    || image.overrides(of: .topic(name))[TopicSettings.definitionName] != nil
            else { continue }
            try call.hold(rows: 1)
            let settings: TopicConfiguration = call.broker.configuration(of: topic)
            let willKeepRows: Bool =
                isCreated && !topic.definition.isCreatedTable && image.mayKeepRows(of: topic)
                && !call.broker.namesRetention
            tables.append(
                .object([
                    ("topic", .string(name)), ("created", .bool(isCreated)),
                    ("keyed", .bool(settings.isKeyed)),
                    ("merged", .bool(topic.definition.isMerged)),
                    ("lake", .bool(topic.definition.lake != nil)),
                    ("partitions", JSON(topic.partitions.count)),
                    ("retention", RowRetention(settings).json),
                    ("keepsRowsAfterUpgrade", .bool(willKeepRows)),
                ]))
        }
        return .array(tables)
    }

    private static func create(_ call: ApiCall) throws -> HttpAnswer {
        let topic: String = try call.subject()
        let json: JSON = try call.body()
        let body: BodyValue = try BodyValue(json).object(
            TableCreation.members + ["dryRun", "adopt"])
        let table: TableCreation = try TableCreation(json, call)
        let adopts: Bool =
            try body["adopt"].given?.flag() == true && call.broker.image.topics[topic] != nil
        if try body["dryRun"].given?.flag() == true {
            try adopts ? table.configure(topic, onlyValidating: true) : table.validate(as: topic)
            return answerOfDryRun(for: topic)
        }
        return .json(try (adopts ? table.adopt(topic) : table.create(topic)).json, status: 201)
    }

    static func answerOfDryRun(for topic: String) -> HttpAnswer {
        .json(.object([("topic", .string(topic)), ("warning", .null)]))
    }

    private static func drop(_ call: ApiCall) throws -> JSON {
        let topic: String = try call.subject()
        let id: Uuid? = try call.query.text("topicId").map { text in
            // The id in a table's description may end with its number of partitions.
            guard let id = Uuid(String(text.prefix { $0 != "." })) else {
                throw ApiError(400, "topicId is not the id of a topic")
            }
            return id
        }
        let dropsLake: Bool = try call.query.word("lake", of: ["keep", "drop"]) == "drop"
        let isDryRun: Bool = try call.query.flag("dryRun")
        let outcome: TableDrop.Outcome = try TableDrop(of: topic, id: id, call).run(
            withLake: dropsLake, isDryRun: isDryRun)
        let stages: [String] =
            try id == nil ? TableReplacement(call).dropStages(isDryRun: isDryRun) : []
        guard !outcome.isEmpty || !stages.isEmpty else {
            throw ApiError(
                404, "there is no table \(topic)", advice: "`strom table list` shows all tables.")
        }
        let change: LossSurvey.Change = .dropTable(
            topics: outcome.topics + stages, subjects: outcome.subjects,
            lakeTables: outcome.lakeTables)
        return JSON.object([
            ("topic", .string(topic)), ("topics", JSON(names: outcome.topics + stages)),
            ("subjects", JSON(names: outcome.subjects)),
            ("lakeTables", JSON(names: outcome.lakeTables)), ("warning", JSON(outcome.warning)),
        ]).with(isDryRun ? [("losses", try call.preview([change]))] : [])
    }
}
