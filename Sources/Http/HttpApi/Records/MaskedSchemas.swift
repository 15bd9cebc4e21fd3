import ClusterBroker
import ClusterMetadata
import Configuration
import Filtering
import RecordText
import SchemaClient
import SchemaCore
import SchemaFormats
import SchemaService
import Telemetry

/// Tells masks about a schema in a way that no new registration can make them hide less.
///
/// A reader takes one subject and one context for a schema, and a registration can change which. A mask therefore
/// considers all of them, whatever the caller may read.
final class MaskedSchemas {
    private let topic: String
    private let client: RegistryClient
    private let catalog: SchemaCatalog

    init(of topic: String, _ call: ApiCall) {
        let registry = OwnRegistry(call, permissions: .all)
        self.topic = topic
        client = RegistryClient(registry)
        catalog = registry.catalog
    }

    /// Returns the versions of each subject that has the schema; nil if its id may mean another schema too.
    func lineages(of identifier: SchemaIdentifier, _ schemas: PartSchemas) throws
        -> [[CompiledSchema]]?
    {
        let schema = try schemas.schema(identifier)
        var subjects = try client.subjects(having: schema.registered)
        if case .id(let id) = identifier {
            var rivals = try client.history(of: schemas.subject).filter { $0.id == id }
            if let plain = try usable({ try catalog.schema(identifier, near: "") }) {
                rivals.append(plain.registered)
            }
            guard rivals.allSatisfy({ $0.guid == schema.registered.guid }) else { return nil }
            for rival in rivals { subjects += try client.subjects(having: rival) }
        } else if let record = schema.recordName {
            subjects += [record, "\(topic)-\(record)"]
        }
        return try Set(subjects).sorted().flatMap { subject -> [[CompiledSchema]] in
            let versions = try client.history(of: subject).compactMap { version in
                try usable { try catalog.compile(version, named: "a version of the schema") }
            }
            guard schema.type == .protobuf else { return [versions] }
            // Protobuf's renames follow from the order, and a deleted version that is registered again moves to the end.
            let byID = versions.sorted { ($0.registered.id ?? 0) < ($1.registered.id ?? 0) }
            return [versions, byID] + versions.map { [schema, $0] }
        }
    }

    private func usable(_ find: () throws -> CompiledSchema) throws -> CompiledSchema? {
        do { return try find() } catch RegistryError.unusable { return nil }
    }
}

extension ApiCall {
    /// Returns the paths that are hidden in a topic's records: its masks, and the fields of the key that repeat a masked one.
    ///
    /// The schemas of the key tell which fields it has, whatever the caller may read. Asking for them needs a thread.
    func masks(of topic: String) throws -> [[String]] {
        let named: [[String]] = broker.masks(of: topic)
        guard var hidden = MaskPaths(named, of: .value), !named.contains(["key"]) else {
            return named
        }
        try requireThread()
        let catalog: SchemaCatalog = OwnRegistry(self, permissions: .all).catalog
        let formats: TopicFormats = formats(of: topic)
        let keys: [CompiledSchema] = try formats.schemas(of: .key, catalog).versions()
        guard !keys.isEmpty else { return named }
        hidden.learn(try formats.schemas(of: .value, catalog).versions())
        let fields: Set<String> = Set(keys.flatMap(\.schema.outerFieldNames))
        return named
            + fields.filter { hidden.mayHide(["value", $0]) }.sorted().map { ["key", $0] }
    }

    /// A catalog that raises an alert if a record names an id which a registration could still get.
    ///
    /// The alert stays when the id gets a schema, because nobody can tell whether that is the producer's. It does not name
    /// the id, which is four bytes of any masked value that begins with a zero.
    func catalog(ofMasked topic: String) -> SchemaCatalog {
        let registry = OwnRegistry(self)
        guard settings.services.contains(.registry) else { return registry.catalog }
        registry.onUnknownID = { [broker, log] in
            broker.alerts.set(
                .maskedTables, subject: "topic \(topic)",
                problem: "topic \(topic) has records with an unknown schema id, "
                    + "so a new schema with that id could lift their mask",
                advice: "Import the producers' schemas through a broker without masks, "
                    + "or leave registry out of strom.admin.services.", log: log)
        }
        return registry.catalog
    }

    /// Refuses a change of a topic if that could lift a mask.
    func requireMasksHold(changing topic: String) throws {
        guard topic == SchemasTopic.name, settings.masksRelyOnSchemas else { return }
        throw ApiError(
            403, "a change of \(topic) could lift a mask of strom.api.masked.fields",
            advice: "Use the command line, or a client of Kafka.")
    }
}
