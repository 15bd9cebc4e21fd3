import Administration
import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import KafkaProtocol
import RecordText
import SchemaClient
import SchemaFormats
import Security
import Syscalls
import TableWriting

/// Gives a table new columns and rows, so that the old rows or the new ones exist at every moment.
///
/// A topic cannot be renamed. So the caller first commits the rows to a temporary table, the stage. Then the old table is
/// dropped and created anew, the stage's records are copied, and the stage is dropped. Equal schemas have equal ids, so the
/// records need no change.
///
/// The stage's mark has all that stays of the old table, so the next replacement loses nothing if this one has ended in
/// between. It also names the old topic's id: of two concurrent replacements only one can drop that topic.
struct TableReplacement {
    private let topic: String
    private let call: ApiCall

    /// A stage has the defaults of these, because it must keep its records, and leave nothing behind.
    private static let withheld: [String] =
        ImpliedValues.retention + [
            TopicSettings.lakeName, TopicSettings.protectionName, "delete.retention.ms",
            TopicSettings.expiryName,
        ]

    init(_ call: ApiCall) throws {
        topic = try call.subject()
        self.call = call
    }

    private var prefix: String { topic.prefix(200) + TopicSettings.replacementInfix }

    /// The stages of the table, the oldest first.
    private var stages: [(topic: TopicImage, outline: TableOutline)] {
        let image: MetadataImage = call.broker.image
        return image.topics.sortedNames.filter { $0.hasPrefix(prefix) }.compactMap { name in
            guard let stage = image.topics[name],
                let outline = TableOutline(markOf: stage, in: image), outline.topic == topic
            else { return nil }
            return (stage, outline)
        }
    }

    /// Returns what stays of the table, or of the one that an interrupted replacement has dropped.
    func outline() throws -> TableOutline {
        try call.requireRead(of: topic)
        let last: TableOutline? = stages.last?.outline
        guard let present = call.broker.image.topics[topic] else {
            guard let last else { throw ClientError.noSuchTopic(topic) }
            return last
        }
        guard !present.definition.isMirror else {
            throw ApiError(409, "\(topic) is a mirror, which has the rows of its original")
        }
        let (own, hasColumns) = try TableOutline.of(present, call)
        guard let last, !hasColumns, last.id != own.id else { return own }
        return TableOutline(
            topic: topic, id: own.id, key: last.key, generator: last.generator,
            partitions: last.partitions, replicas: last.replicas, settings: last.settings)
    }

    /// What a caller must know before it chooses the new columns.
    func describe() throws -> JSON {
        let old: TableOutline = try outline()
        let isMerged: Bool = TopicDefinition(ImpliedValues.applied(to: old.settings)).isMerged
        return .object([
            ("key", JSON(names: old.key)), ("format", .string(old.generator.rawValue)),
            ("merged", .bool(isMerged)),
        ])
    }

    /// Creates the stage, unless a later step would be refused.
    func begin() throws -> HttpAnswer {
        let json: JSON = try call.body()
        let body: BodyValue = try BodyValue(json).object(TableCreation.members + ["dryRun"])
        guard call.broker.image.clusterVersion >= ImpliedValues.clusterLevel else {
            throw ApiError(
                409, "replacing a table needs feature level \(ImpliedValues.clusterLevel)",
                advice: "Run `strom cluster upgrade`.")
        }
        let old: TableOutline = try outline()
        _ = try TableDrop(of: topic, id: nil, call)
        var table: TableCreation = try TableCreation(json, replacing: old, call)
        try table.validate(as: topic)
        let mark: String = old.mark(
            of: table, key: try DefinitionCalls.names("key", in: json) ?? old.key)
        table.settings = table.settings.filter {
            !Self.withheld.contains(ImpliedValues.setting(of: $0.key))
        }
        // A merged table is copied from its input, which would otherwise have the brokers' retention.
        for name in ImpliedValues.retention { table.settings[ImpliedValues.name(for: name)] = "-1" }
        table.settings[TopicSettings.replacementName] = mark
        // The time in the name sorts the stages.
        let name: String = prefix + String(call.broker.wallTime.rawValue, radix: 16)
        for operation: AclOperation in [.read, .write, .delete]
        where !call.request.permissions.allows(operation, onTopic: name) {
            throw ApiError(
                403, "the new rows of \(topic) need a temporary topic, which you may not use",
                advice:
                    "Ask for CREATE, READ, WRITE and DELETE on the topics with the prefix \(prefix)."
            )
        }
        guard try body["dryRun"].given?.flag() != true else {
            return CreationCalls.answerOfDryRun(for: topic)
        }
        let stage: TableCreation.Created = try table.create(name)
        try call.awaitImage { $0.topics[stage.id] != nil }
        return .json(stage.json, status: 201)
    }

    /// Takes the next step from the stage to the table, and answers with `next` until the last one is done.
    func proceed() throws -> JSON {
        let json: JSON = try call.body()
        let body: BodyValue = try BodyValue(json).object(["from", "transactional", "next"])
        let name: String = try body["from"].name()
        try call.requireRead(of: name)
        guard let stage = stages.first(where: { $0.topic.name == name }) else {
            throw ApiError(
                404, "\(name) is no temporary topic of \(topic)",
                advice: "Another replacement or a drop may have deleted it.")
        }
        var copy: RecordCopy
        var warnings: [String?] = []
        if let next = try json.field("next", "text", \.string) {
            copy = try RecordCopy(next, from: name, to: topic, call)
        } else {
            copy = try RecordCopy(
                from: name, to: topic,
                inTransaction: body["transactional"].given?.flag() ?? true, call)
            let created: TableCreation.Created = try recreate(as: stage.outline, like: name)
            copy.targetID = created.id
            warnings = created.warnings
        }
        do { warnings.append(try copy.proceed()) } catch {
            // Callers repeat a call that gets 503, which would copy records twice.
            throw ApiError(500, ApiError(error).message)
        }
        if copy.next == nil {
            do { try dropStages(sparingThoseOf: copy.targetID) } catch {
                warnings.append(
                    "the temporary topic stays, because \(ApiError(error).message); `strom table drop \(name)` deletes it"
                )
            }
        }
        let warning: String = warnings.compactMap { $0 }.joined(separator: "; ")
        return .object([
            ("next", JSON(copy.next)), ("warning", JSON(warning.isEmpty ? nil : warning)),
        ])
    }

    /// Drops the old table, and creates the new one with the schemas of its stage.
    private func recreate(as outline: TableOutline, like stage: String) throws
        -> TableCreation.Created
    {
        let registry: RegistryClient = RegistryClient(OwnRegistry(call))
        let table: TableCreation = TableCreation(
            schemas: try (outline.key.isEmpty ? [RecordPart.value] : [.key, .value]).map {
                ($0, try registry.schema(of: $0.subject(of: stage), version: nil))
            }, generator: outline.generator, settings: outline.settings,
            size: (outline.partitions, outline.replicas), call: call)
        try table.validate(as: topic)
        var id: Uuid = outline.id
        for _ in 0..<Self.maxAttempts {
            // A client that uses the topic can have a broker create it in between, which is then deleted again.
            if let present = call.broker.image.topics[topic], !present.definition.isCreatedTable {
                id = present.id
            }
            try TableDrop(of: topic, id: id, call).run(withLake: true)
            do {
                let created: TableCreation.Created = try table.create(topic)
                try call.awaitImage { $0.topics[created.id] != nil }
                return created
            } catch ClientError.refused(.topicAlreadyExists, _, _) {
                try call.awaitImage { $0.topics[topic] != nil }
            }
        }
        throw ApiError(
            409, "the clients of \(topic) keep creating it",
            advice: "Stop them, or set auto.create.topics.enable=false.")
    }

    private static let maxAttempts: Int = 50

    /// Drops the stages and returns their names; those that are to replace the topic with an `id` stay.
    @discardableResult
    func dropStages(sparingThoseOf id: Uuid? = nil, isDryRun: Bool = false) throws -> [String] {
        try stages.filter { $0.outline.id != id }.map { stage, _ in
            try TableDrop(of: stage.name, id: stage.id, call).run(
                withLake: true, isDryRun: isDryRun)
            return stage.name
        }
    }
}
