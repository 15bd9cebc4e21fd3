import Administration
import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import SchemaClient
import SchemaFormats
import Security
import TableReading
import TableWriting

/// CREATE TABLE, which makes a topic with its settings, and registers its schemas.
struct TableCreation {
    /// A table that has been created.
    struct Created {
        let topic: String
        let id: Uuid
        let warnings: [String]

        var json: JSON {
            .object([
                ("topic", .string(topic)), ("topicId", .string("\(id)")),
                ("warning", JSON(warnings.isEmpty ? nil : warnings.joined(separator: "; "))),
            ])
        }
    }

    let schemas: [(part: RecordPart, schema: RegisteredSchema)]
    let generator: SchemaGenerator
    /// The overrides as they are stored, so the implied values have their prefix.
    var settings: [String: String]
    /// -1 stands for the broker's default.
    let size: (partitions: Int32, replicas: Int16)
    let call: ApiCall

    /// The members of a body that describe a table.
    static let members: [String] = [
        "columns", "key", "index", "format", "partitions", "replicas", "configs",
    ]

    private var level: Int16 { call.broker.image.clusterVersion }

    /// Throws unless the table could be created, once one of the same name has been dropped for its replacement.
    func validate(as topic: String) throws {
        try call.require(.write, onTopic: topic)
        do {
            try createTopic(topic, settings, onlyValidating: true)
            return try requireReplaceable(TableSubjects(of: topic, call), of: topic)
        } catch ClientError.refused(.topicAlreadyExists, _, _) {}
        // The controller does not look further at a topic that exists, so it is asked about another name.
        // It judges the temporary topic of a replacement by the name of its table.
        var marked: [String: String] = settings
        if level >= ImpliedValues.clusterLevel { marked[TopicSettings.replacementName] = "{}" }
        do {
            try createTopic(
                "\(topic.prefix(200))\(TopicSettings.replacementInfix)0", marked,
                onlyValidating: true)
        } catch ClientError.refused(.topicAlreadyExists, _, _),
            ClientError.refused(.topicAuthorizationFailed, _, _)
        {
            do throws(SettingError) { _ = try TopicSettings.check(settings) } catch {
                throw ApiError(400, error.message)
            }
        }
    }

    /// Creates the topic, and deletes it again if the registry refuses its schemas.
    func create(_ topic: String) throws -> Created {
        // The registry would refuse the schemas, when the topic exists already.
        try call.require(.write, onTopic: topic)
        let subjects: TableSubjects = try TableSubjects(of: topic, call)
        if !subjects.names.isEmpty {
            // The controller knows whether they belong to a topic that another writer has just created.
            try createTopic(topic, settings, onlyValidating: true)
            try requireReplaceable(subjects, of: topic)
            try subjects.delete()
        }
        var stored: [String: String] = try marked(after: subjects)
        if TopicConfiguration(overrides: ImpliedValues.applied(to: stored)).keepsRowsOnlyInLog {
            for name in ImpliedValues.retention.map({ ImpliedValues.name(for: $0, at: level) }) {
                stored[name] = stored[name] ?? "-1"
            }
        }
        let id: Uuid = try createTopic(topic, stored, onlyValidating: false)
        let warnings: [String?] = [
            try register(as: topic, id: id) {
                try TableDrop(of: topic, id: id, call).run(withLake: true)
            },
            size.partitions < 0
                ? call.client.warningOfDefaultSize(of: topic, configs: Array(stored.keys)) : nil,
        ]
        return Created(topic: topic, id: id, warnings: warnings.compactMap { $0 })
    }

    /// Makes an empty topic without schemas the table; it keeps its settings, and so its retention.
    func adopt(_ topic: String) throws -> Created {
        try configure(topic, onlyValidating: false)
        let id: Uuid = try call.client.topic(topic).topicId
        let warning: String? = try register(as: topic, id: id) {
            try TableSubjects(of: topic, call).delete()
        }
        return Created(
            topic: topic, id: id,
            warnings: [warning].compactMap { $0 })
    }

    @discardableResult
    private func createTopic(_ name: String, _ stored: [String: String], onlyValidating: Bool)
        throws -> Uuid
    {
        try call.client.createTopic(
            name, partitions: size.partitions, replicas: size.replicas,
            configs: stored.sorted { $0.key < $1.key }.map { (key: $0, value: $1) },
            onlyValidating: onlyValidating)
    }

    private func marked(after subjects: TableSubjects) throws -> [String: String] {
        guard level >= ImpliedValues.clusterLevel else { return settings }
        return settings.merging(marks(firstVersions: try subjects.nextVersions())) { $1 }
    }

    /// The settings that mark a topic as a created table.
    func marks(firstVersions: String) -> [String: String] {
        var marks: [String: String] = [TopicSettings.createdName: firstVersions]
        if schemas.contains(where: { $0.part == .key }) {
            marks[TopicSettings.keyFormName] = TopicSettings.openKeyForm
        }
        return marks
    }

    /// Throws unless the subjects are what a deleted table has left, and the caller can delete them.
    private func requireReplaceable(_ subjects: TableSubjects, of topic: String) throws {
        guard !subjects.names.isEmpty else { return }
        guard try subjects.areGenerated() else { throw Self.refusal(of: subjects, topic) }
        guard call.request.permissions.allows(.delete, onTopic: topic) else {
            throw ApiError(
                403,
                "a deleted table has left the schemas of \(topic), and you may not delete them",
                advice: "Ask an administrator to run `strom table drop \(topic) --keep-lake`.")
        }
        try subjects.checkDeletion()
    }

    private static func refusal(of subjects: TableSubjects, _ topic: String) -> ApiError {
        ApiError(
            422, "the subject \(subjects.names[0]) exists without its table",
            advice:
                "If no producer needs its schemas, delete them with `strom table drop \(topic) --keep-lake`."
        )
    }

    /// Gives an empty topic the settings that a table needs, and keeps those that it has.
    func configure(_ topic: String, onlyValidating: Bool) throws {
        try call.require(.write, onTopic: topic)
        let subjects: TableSubjects = try TableSubjects(of: topic, call)
        guard subjects.names.isEmpty else { throw Self.refusal(of: subjects, topic) }
        let settings: [String: String] = try marked(after: subjects)
        let leaders: TopicLeaders = try TopicLeaders(of: topic, by: call.client)
        guard
            try leaders.ranges(of: Array(leaders.partitions), .readUncommitted).values.allSatisfy({
                try $0.get().isEmpty
            })
        else {
            throw ApiError(
                409, "topic \(topic) has records",
                advice: "`strom schema infer \(topic)` proposes a schema for JSON.")
        }
        let present: [String: String] = call.broker.image.overrides(of: .topic(topic))
        let wantsKey: Bool = ImpliedValues.applied(to: settings)["cleanup.policy"] == "compact"
        guard
            wantsKey
                || call.broker.image.topics[topic].map(call.broker.configuration)?.isKeyed != true
        else {
            throw ApiError(409, "topic \(topic) is keyed, so its table needs a primary key")
        }
        var changes: [(key: String, value: String?)] = settings.sorted { $0.key < $1.key }.filter {
            let name: String = ImpliedValues.setting(of: $0.key)
            return name == "cleanup.policy"
                ? wantsKey && (name != $0.key || present[name]?.contains("compact") != true)
                : present[name] == nil
        }.map { ($0, $1) }
        // The topic's own policy would win over the implied one.
        if wantsKey, settings["cleanup.policy"] == nil,
            present["cleanup.policy"]?.contains("compact") == false
        {
            changes.append(("cleanup.policy", nil))
        }
        // Declaring columns needs only WRITE, so the marks alone are no reason to refuse.
        guard
            changes.contains(where: { !ImpliedValues.isMark($0.key) })
                || !changes.isEmpty
                    && call.request.permissions.allows(.alterConfigs, onTopic: topic)
        else { return }
        try call.client.change(.topic(topic), changes, onlyValidating: onlyValidating)
    }

    /// Registers the schemas, and calls `undo` if that fails; returns a warning.
    private func register(as topic: String, id: Uuid, undo: () throws -> Void) throws -> String? {
        let registry: RegistryClient = RegistryClient(OwnRegistry(call))
        try call.awaitImage { $0.topics[id] != nil }
        let old: DeclaredVersion? = call.broker.image.topics[id]?.definition.declaredVersion
        var declared: RegisteredSchema?
        do throws(RegistryError) {
            for (part, schema) in schemas {
                let version: RegisteredSchema = try registry.add(
                    schema, to: part.subject(of: topic))
                if part == .value { declared = version }
            }
        } catch {
            throw ApiError(
                error.status, "cannot register the schemas of \(topic): \(error)",
                advice: (try? undo()) != nil
                    ? nil : "Run `strom table drop \(topic) --keep-lake` before you try again.")
        }
        if let declared {
            _ = try ValueSubject.declare(declared, after: old, of: id, call)
        }
        let subject: String = RecordPart.value.subject(of: topic)
        // The registry lets no version give a type to a member that an open object has allowed.
        guard generator == .plainJSON,
            (try? registry.set(.compatibility, to: "NONE", for: subject)) == nil
        else { return nil }
        return
            "the table cannot get further columns before somebody runs `\(DefinitionCalls.command(freeing: subject))`"
    }
}

extension TableCreation {
    /// Reads the ``members`` of a body; what it does not name is that of the table which it replaces.
    init(_ json: JSON, replacing old: TableOutline? = nil, _ call: ApiCall) throws {
        let body: BodyValue = BodyValue(json)
        _ = try body["columns"].items()
        let columns: [DeclaredColumn] = try DefinitionCalls.columns("columns", in: json)
        let key: [String] =
            try DefinitionCalls.names("key", in: json) ?? old?.key(among: columns) ?? []
        let index: [String]? = try DefinitionCalls.names("index", in: json)
        let table: NewTable = try NewTable(
            columns: columns, key: key, index: index ?? [],
            by: body["format"].given?.choice(of: SchemaGenerator.allCases, \.rawValue)
                ?? old?.generator ?? .avro)
        var settings: [String: String] = [:]
        for (name, value) in table.settings {
            settings[ImpliedValues.name(for: name, at: call.broker.image.clusterVersion)] = value
        }
        settings.merge(old?.settings(forKey: key, withIndex: index == nil) ?? [:]) { $1 }
        var given: [String: String] = [:]
        for (name, value) in try body["configs"].given?.entries() ?? [] {
            given[name] = try value.value(ofSetting: name)
        }
        let (partitions, replicas) = try TopicCalls.size(in: body)
        self.init(
            schemas: table.schemas, generator: table.generator,
            settings: settings.merging(given) { $1 },
            size: (
                partitions < 0 ? old?.partitions ?? -1 : partitions,
                replicas < 0 ? old?.replicas ?? -1 : replicas
            ), call: call)
        try requireEffect(of: given, beside: settings, isReplacement: old != nil)
    }

    /// Throws for a given retention that would delete nothing, unless the topic has that value already.
    private func requireEffect(
        of given: [String: String], beside stored: [String: String], isReplacement: Bool
    ) throws {
        let topic: String = call.parameters[0]
        let present: [String: String] = call.broker.image.overrides(of: .topic(topic))
        let implied: [String: String] = ImpliedValues.applied(to: stored)
        // A topic that becomes the table keeps its own settings, unless the table needs a key.
        let kept: [String: String] = implied.merging(isReplacement ? [:] : present) {
            $0 == "compact" ? $0 : $1
        }
        let all: [String: String] = kept.merging(given) { $1 }.filter {
            !$0.key.contains("retention.") || given[$0.key] != nil && present[$0.key] != $0.value
        }
        guard let objection = NewTopics(call.client).idleRetention(of: topic, size: size, all)
        else { return }
        try call.require(.write, onTopic: topic)
        throw ApiError(400, "table \(topic): \(objection)")
    }
}
