import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Fields
import KafkaClient
import KafkaProtocol
import KeyedTables
import SchemaClient
import SchemaFormats
import SchemaRegistry
import TableReading
import Telemetry

/// Lets a `TableReader` open a ``ProposedTable``.
///
/// It has caches of its own, because no other call may find columns or plans of schemas that do not exist.
final class ProposedTableSource: CallerTableSource {
    private let proposed: ProposedTable
    private let subjectTopic: String
    private let ownColumns: ColumnsCache
    private let ownPlans: PlanPool

    init(of proposed: ProposedTable, for call: ApiCall) throws {
        let ledger: MemoryLedger = MemoryLedger(ceiling: 1 << 30)
        let name: String = proposed.topic.name
        self.proposed = proposed
        subjectTopic = call.broker.image.mergedTable(of: name) ?? name
        ownColumns = ColumnsCache(ledger.openAccount("columns"))
        ownPlans = PlanPool(ledger.openAccount("plans"), ledger)
        try super.init(of: proposed.topic, for: call)
    }

    override var columns: ColumnsCache { ownColumns }
    override var plans: PlanPool { ownPlans }

    override func leaders() throws -> any TableLeaders {
        try proposed.isNew ? NoLeaders(id: proposed.topic.id) : super.leaders()
    }

    override func connect(
        _ supplier: SubjectSupplier, for part: RecordPart, to registry: RecordSchemas, mapping: Int
    ) {
        guard proposed.isNew || part == .value else {
            return super.connect(supplier, for: part, to: registry, mapping: mapping)
        }
        let directory: ProposedSchemas = ProposedSchemas(
            proposed: proposed.schemas, registry: proposed.isNew ? nil : registry)
        let schemas: PartSchemas = PartSchemas(
            part, of: subjectTopic, .topicName, SchemaCatalog(directory))
        schemas.firstVersion = proposed.topic.definition.firstVersions.last ?? 1
        supplier.schemas = .success(schemas)
    }

    override func lineages(ofSchemas ids: [Int32], _ schemas: PartSchemas) throws
        -> [[CompiledSchema]]?
    {
        let own: [Int32] = ids.filter { id in proposed.schemas.contains { $0.id == id } }
        return try super.lineages(ofSchemas: ids.filter { !own.contains($0) }, schemas).map {
            try $0 + own.map { try schemas.lineage(of: .id($0)) }
        }
    }

    override func keyForms(needsAudit: Bool, sample: () throws -> Void) throws -> (
        forms: KeyForms, isComplete: Bool
    ) {
        guard !proposed.isNew else { return (KeyForms(), true) }
        return try super.keyForms(needsAudit: needsAudit, sample: sample)
    }
}

/// Gives a reader that looks for further columns no records to sample.
private final class NoLeaders: TableLeaders {
    let id: Uuid
    let partitions: Range<Int32> = 0..<0
    let leaders: PartitionValues<Int32> = PartitionValues(count: 0) { _ in -1 }
    let versions: PartitionValues<LogVersion> = PartitionValues(count: 0) { _ in .unknown }

    init(id: Uuid) { self.id = id }

    func require(_ partition: Int32) {}
    func stableRanges(of chosen: [Int32]?) -> [Range<Offset>] { [] }

    func offsets(_ query: OffsetQuery, of partitions: [Int32], _ isolation: IsolationLevel)
        -> [Int32: Result<Offset, ClientError>]
    { [:] }
}

/// A registry, or an empty one for nil, with further versions.
private struct ProposedSchemas: SchemaDirectory {
    let proposed: [RegisteredSchema]
    let registry: RecordSchemas?

    func schema(_ identifier: SchemaIdentifier, near subject: String?) throws(RegistryError)
        -> RegisteredSchema
    {
        let own: RegisteredSchema? = proposed.first { $0.id.map { .id($0) } == identifier }
        if let own { return own }
        guard let registry else { throw .unknown(identifier) }
        return try registry.schema(identifier, near: subject)
    }

    func schema(of subject: String, version: Int?, deleted: Bool) throws(RegistryError)
        -> RegisteredSchema
    {
        if version == nil, let own = proposed.first(where: { $0.subject == subject }) { return own }
        guard let registry else { throw .unusable("the subject \(subject) has no schema") }
        return try registry.schema(of: subject, version: version, deleted: deleted)
    }

    func subjects(prefix: String?, deleted: Bool) throws(RegistryError) -> [String] {
        try registry?.subjects(prefix: prefix, deleted: deleted) ?? []
    }

    func subjects(having schema: RegisteredSchema) throws(RegistryError) -> [String] {
        (try registry?.subjects(having: schema) ?? [])
            + proposed.filter { $0.id == schema.id }.compactMap(\.subject)
    }

    func history(of subject: String) throws(RegistryError) -> [RegisteredSchema] {
        (try registry?.history(of: subject) ?? []) + proposed.filter { $0.subject == subject }
    }

    func highestID() -> Int32? { nil }
}
