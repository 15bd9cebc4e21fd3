import Administration
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import LakeColumns
import SchemaClient
import SchemaFormats
import Security
import TableReading
import TableWriting

/// CREATE TABLE, which turns columns into a topic with its schemas and settings, with the caller's permissions.
enum CreationCalls {
    static var endpoints: [Endpoint] {
        [Endpoint("PUT", "/topics/{topic}/table") { try create($0) }]
    }

    private static func create(_ call: ApiCall) throws -> HttpAnswer {
        let topic: String = try call.subject()
        let json: JSON = try call.body()
        let body: BodyValue = try BodyValue(json).object([
            "columns", "key", "index", "format", "partitions", "replicas", "configs", "dryRun",
            "adopt",
        ])
        _ = try body["columns"].items()
        let table: NewTable = try NewTable(
            columns: DefinitionCalls.columns("columns", in: json),
            key: DefinitionCalls.names("key", in: json) ?? [],
            index: DefinitionCalls.names("index", in: json) ?? [],
            by: body["format"].given?.choice(of: SchemaGenerator.allCases, \.rawValue) ?? .avro)
        let level: Int16 = call.broker.image.clusterVersion
        var settings: [String: String] = [:]
        for (name, value) in table.settings {
            settings[ImpliedValues.name(for: name, at: level)] = value
        }
        for (name, value) in try body["configs"].given?.entries() ?? [] {
            settings[name] = try value.text()
        }
        let (partitions, replicas) = try TopicCalls.size(in: body)
        let isDryRun: Bool = try body["dryRun"].given?.flag() ?? false
        let registry: RegistryClient = RegistryClient(OwnRegistry(call))
        func createTopic(_ name: String, onlyValidating: Bool) throws(ClientError) {
            _ = try call.client.createTopic(
                name, partitions: partitions, replicas: replicas,
                configs: settings.sorted { $0.key < $1.key }.map { (key: $0, value: $1) },
                onlyValidating: onlyValidating)
        }
        // The registry would refuse the schemas, when the topic exists already.
        try call.require(.write, onTopic: topic)
        if isDryRun {
            try validate(topic, with: settings) { try createTopic($0, onlyValidating: true) }
            return .json(.object([("topic", .string(topic)), ("warning", .null)]))
        }
        let exists: Bool = call.broker.image.topics[topic] != nil
        let adopts: Bool = try exists && body["adopt"].given?.flag() == true
        for part in RecordPart.allCases where !exists || adopts {
            try requireNoSubject(part.subject(of: topic), in: registry)
        }
        if level >= ImpliedValues.clusterLevel {
            settings[TopicSettings.createdName] = try [RecordPart.key, .value].map {
                "\(try versions(of: $0.subject(of: topic), deleted: true, in: registry).max().map { $0 + 1 } ?? 1)"
            }.joined(separator: ",")
            if table.schemas.contains(where: { $0.part == .key }) {
                settings[TopicSettings.keyFormName] = TopicSettings.openKeyForm
            }
        }
        if adopts {
            try adopt(topic, with: settings, call)
        } else {
            try createTopic(topic, onlyValidating: false)
        }
        let warnings: [String] = [
            try register(table, of: topic, in: registry, deletingOnFailure: !adopts, call),
            partitions < 0 && !adopts
                ? call.client.warningOfDefaultSize(of: topic, configs: Array(settings.keys)) : nil,
        ].compactMap { $0 }
        let warning: String? = warnings.isEmpty ? nil : warnings.joined(separator: "; ")
        return .json(
            .object([("topic", .string(topic)), ("warning", JSON(warning))]),
            status: 201)
    }

    /// Gives an empty topic the settings that a table needs, and keeps those that it has.
    private static func adopt(_ topic: String, with settings: [String: String], _ call: ApiCall)
        throws
    {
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
        // Declaring columns needs only WRITE, so the mark alone is no reason to refuse.
        guard
            changes.contains(where: { !ImpliedValues.isMark($0.key) })
                || !changes.isEmpty
                    && call.request.permissions.allows(.alterConfigs, onTopic: topic)
        else { return }
        try call.client.change(.topic(topic), changes)
    }

    /// Throws unless a topic could be created, once one of the same name has been deleted for its replacement.
    private static func validate(
        _ topic: String, with settings: [String: String], by validate: (String) throws -> Void
    ) throws {
        do {
            return try validate(topic)
        } catch ClientError.refused(.topicAlreadyExists, _, _) {}
        // The controller does not look further at a topic that exists, so it is asked about another name.
        do {
            try validate("\(topic.prefix(200))-replacement")
        } catch ClientError.refused(.topicAlreadyExists, _, _),
            ClientError.refused(.topicAuthorizationFailed, _, _)
        {
            do throws(SettingError) { _ = try TopicSettings.check(settings) } catch {
                throw ApiError(400, error.message)
            }
        }
    }

    /// Returns the version numbers of a subject, which need not exist.
    private static func versions(of subject: String, deleted: Bool, in registry: RegistryClient)
        throws -> [Int]
    {
        do throws(RegistryError) {
            return try registry.versions(of: subject, deleted: deleted)
        } catch {
            guard error.isMissing else { throw error }
            return []
        }
    }

    private static func requireNoSubject(_ subject: String, in registry: RegistryClient) throws {
        guard try !versions(of: subject, deleted: false, in: registry).isEmpty else { return }
        throw ApiError(
            422, "the subject \(subject) exists without its topic",
            advice:
                "Delete it with `strom schema delete \(subject)`, or create the topic with `strom topic create`."
        )
    }

    /// Registers the schemas of a new topic, which it deletes again if that fails; returns a warning.
    private static func register(
        _ table: NewTable, of topic: String, in registry: RegistryClient, deletingOnFailure: Bool,
        _ call: ApiCall
    ) throws -> String? {
        var registered: [String] = []
        do throws(RegistryError) {
            for (part, schema) in table.schemas {
                _ = try registry.register(schema, under: part.subject(of: topic), normalize: false)
                registered.append(part.subject(of: topic))
            }
        } catch {
            for subject in registered { try? registry.delete(subject, only: nil, permanent: false) }
            let isDeleted: Bool = !deletingOnFailure || (try? call.client.deleteTopic(topic)) != nil
            throw ApiError(
                error.status, "cannot register the schemas of \(topic): \(error)",
                advice: isDeleted
                    ? nil
                    : "The empty topic could not be deleted again. Delete it before you try again.")
        }
        let subject: String = RecordPart.value.subject(of: topic)
        // The registry lets no version give a type to a member that an open object has allowed.
        guard table.generator == .plainJSON,
            (try? registry.set(.compatibility, to: "NONE", for: subject)) == nil
        else { return nil }
        return
            "the table cannot get further columns before somebody runs `\(DefinitionCalls.command(freeing: subject))`"
    }
}
