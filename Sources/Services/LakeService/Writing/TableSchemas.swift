import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Fields
import Iceberg
import KeyedTables
import SchemaFormats
import SchemaRegistry
import SchemaService
import ServiceToolkit
package import LakeColumns

/// The schemas of a topic for one job; it turns to the registry only when a record names a schema.
///
/// The registry catches up after the records became stable, and a schema is registered before its records are written. So
/// a record whose schema is missing is invalid, and waiting would not help.
struct TableSchemas {
    private let key = SubjectSupplier()
    private let value = SubjectSupplier()
    private let topicID: Uuid
    private let columns: TableColumns
    private let lake: Lake

    init(of topicID: Uuid, for columns: TableColumns, in lake: Lake) {
        self.topicID = topicID
        self.columns = columns
        self.lake = lake
    }

    /// Whether tables follow a subject name strategy on this broker.
    ///
    /// Nothing ties the subjects of `RecordNameStrategy` to a topic, so a table could show schemas that ACLs hide.
    static func follows(_ strategy: SchemaValidation.Strategy, on broker: BrokerCore) -> Bool {
        strategy != .recordName || broker.configuration.authorization == nil
    }

    func supplier(of part: RecordPart) -> SubjectSupplier { part == .key ? key : value }

    /// Returns the identities of an upsert table's keys.
    func keys() async throws -> PrimaryKeyResolver {
        try await use { try PrimaryKeyResolver(of: columns, key) }
    }

    /// Returns what a ``DefaultFiller`` needs for keys; nil unless the keys of this table or history lack a default.
    func keyVersions(for table: TableMetadata) async throws -> KeyVersions? {
        let missing = try? MissingDefaults(of: table)
        guard missing?.entries.contains(where: { $0.value.part == .key }) == true else {
            return nil
        }
        return try await use { try KeyVersions(of: columns, key) }
    }

    /// Returns a filler for each part whose rows in a table or a history lack columns of a schema that still exists.
    func columnFillers(for table: TableMetadata) async throws -> [ColumnFiller] {
        guard let ids = (try? MissingDefaults(of: table))?.jsonSchemaIDs, !ids.isEmpty else {
            return []
        }
        return try await use {
            try RecordPart.allCases.compactMap { part in
                guard let id = ids[part],
                    case .found(let schema, _) = try supplier(of: part).schema(
                        .id(id), mustBelong: false)
                else { return nil }
                return ColumnFiller(of: table, columns, part: part, by: schema, id: id)
            }
        }
    }

    /// Calls `body`, and again if it had to wait for the registry.
    func use<Value>(_ body: () throws -> Value) async throws -> Value {
        while true {
            do { return try body() } catch { try await recover(from: error) }
        }
    }

    /// Waits for the registry if a supplier's error calls for that, and otherwise throws it as a ``LakeError``.
    func recover(from error: any Error) async throws {
        guard error is SubjectSupplier.NotFetched else {
            throw error as? LakeError
                ?? .transient("the schema registry is not available: \(error)")
        }
        let broker = lake.broker
        guard let registry = broker.service(RegistryService.self) else {
            throw LakeError.permanent("this broker has no schema registry")
        }
        let image = broker.image
        guard
            let topic = image.topics[topicID]
                ?? image.lakeTables[topic: topicID].map(image.topic(of:))
        else {
            throw LakeError.transient("broker \(broker.nodeID) does not know the topic")
        }
        let fetched = try await lake.runner.result { registry.schemas(on: broker, $0) }
        for (part, supplier) in [(RecordPart.key, key), (.value, value)] {
            switch fetched {
            case .success(let registry):
                supplier.use(registry, for: part, of: topic, mapping: columns.mapping, on: broker)
            case .failure(let answer):
                supplier.schemas = .failure(
                    LakeError.transient("the schema registry is not available: \(answer.message)"))
            }
        }
    }
}

extension ColumnModes {
    /// Parses the column modes of keys and values from their names in the settings.
    package init(key: String, value: String) throws(LakeError) {
        guard let keys = ColumnMode(rawValue: key), let values = ColumnMode(rawValue: value) else {
            throw .permanent("a broker does not know the modes \(key) and \(value); upgrade it")
        }
        self.init(key: keys, value: values)
    }
}
