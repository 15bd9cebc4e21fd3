import Bytes
import Configuration
import Encoding
import Avro
import Fields
import KafkaProtocol
import KeyedTables
import LakeColumns
import RecordText
import SchemaClient
import SchemaFormats
import SchemaRegistry
import TableWriting

extension Microbenchmarks {
    /// A call that inserts rows of scalars, from its body to its batch: nothing of it is per row.
    static func rowSteps(in _: String) throws -> [Step] {
        try [
            insertion(.avro, isKeyed: false), insertion(.avro, isKeyed: true),
            insertion(.json, isKeyed: false),
        ]
    }

    private static func insertion(_ type: SchemaType, isKeyed: Bool) throws -> Step {
        let count: Int = 1000
        let rows: [String] = (0..<count).map {
            #"{"insert":{"id":\#($0),"note":"a text that is \"long\"","paid":true,"weight":0.\#($0),"price":19.90,"at":"2026-01-02T03:04:05Z"}}"#
        }
        let body: [UInt8] = Array("[\(rows.joined(separator: ","))]".utf8)
        let writer: TableWriter = try TableWriter(of: FlatTable(type, isKeyed: isKeyed)) { _, _ in
            nil
        }
        return Step(
            "insert \(count) rows in \(type.rawValue)\(isKeyed ? " with keys" : "")", allows: 8,
            because: "the call's changes, records and batch"
        ) { meter in
            let written: Int = try meter.measure { try insert(count, in: body, by: writer) }
            precondition(written == count, "each row has a record")
        }
    }

    private static func insert(_ count: Int, in body: [UInt8], by writer: TableWriter) throws -> Int
    {
        var scanner: JSONScanner = JSONScanner(unsafe body.span.bytes)
        var changes: [RowChange] = []
        changes.reserveCapacity(count)
        var hasMore: Bool = scanner.enter("[")
        while hasMore {
            changes.append(try RowChange(&scanner, number: changes.count))
            hasMore = scanner.hasMore(before: "]")
        }
        let records: RecordList = try writer.records(for: changes, in: body)
        var batch: RecordBatchBuilder = RecordBatchBuilder(capacity: 2 * body.count)
        for item in records.items { records.append(item, at: 0, to: &batch) }
        var bytes: ByteBuffer = ByteBuffer(capacity: batch.byteCount)
        return Int(batch.finish(into: &bytes).recordCount)
    }
}

/// A table of scalars without stored rows, whose key is its first column.
private struct FlatTable: WritableTable {
    let name: String = "t"
    let topicID: Uuid = Uuid(high: 1, low: 1)
    let hasMasks: Bool = false
    let modes: ColumnModes = ColumnModes(key: .auto, value: .auto)
    let versions: TableVersions? = nil
    let configuration: TopicConfiguration
    private(set) var columns: TableColumns = TableColumns(mapping: 2)
    private let schema: CompiledSchema
    private let placer: KeyPlacer = KeyPlacer(partitionCount: 3, declared: .murmur2, KeyForms())
    private var plan: KeyPlan?

    private static let avro: String = """
        {"type":"record","name":"R","fields":[{"name":"id","type":"long"},{"name":"note","type":["null","string"]},
        {"name":"paid","type":"boolean"},{"name":"weight","type":"double"},{"name":"missing","type":["null","int"]},
        {"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}},
        {"name":"at","type":{"type":"long","logicalType":"timestamp-micros"}}]}
        """
    private static let json: String = """
        {"type":"object","properties":{"id":{"type":"integer"},"note":{"type":["null","string"]},"paid":{"type":"boolean"},
        "weight":{"type":"number"},"price":{"type":"number"},"at":{"type":"string","format":"date-time"}},"required":["id"]}
        """
    private static let key: String =
        #"{"type":"record","name":"K","fields":[{"name":"id","type":"long"}]}"#

    init(_ type: SchemaType, isKeyed: Bool) throws {
        configuration = TopicConfiguration(overrides: [
            "cleanup.policy": isKeyed ? "compact" : "delete"
        ])
        schema = try RecordSchemas(SchemaCache()) { _ in }.catalog.compile(
            RegisteredSchema(type, text: type == .avro ? Self.avro : Self.json, references: []),
            named: "t")
        columns.begin(.value, with: schema.schema, taken: [])
        guard isKeyed else { return }
        plan = KeyPlan(
            KeyForm(frame: [0, 0, 0, 0, 1]), try AvroSchema(parsing: Self.key, references: []),
            columns: [valueColumns[0]])
    }

    var valueColumns: [Column] { columns[.value] }
    var twinColumns: [Column] { plan == nil ? [] : [valueColumns[0]] }
    var keyColumns: [(name: String, column: Column)] {
        twinColumns.map { ("__key_decoded.id", $0) }
    }

    func supplier(of _: RecordPart) -> SubjectSupplier { SubjectSupplier() }
    func newestSchema(of _: RecordPart) -> CompiledSchema? { schema }

    func keyPlan() -> (plan: KeyPlan, placer: KeyPlacer)? { plan.map { ($0, placer) } }

    func destinations(of _: [[JSON]]) -> (all: [[KeyPlacer.Destination]], warning: String?) {
        preconditionFailure("no key is looked up")
    }

    func positions(of _: [[JSON]]) -> [[RowPosition]] { [] }
    func rows(at _: Set<RowPosition>) -> [RowPosition: StoredRecord] { [:] }
    func stableEnds() -> [Offset] { [] }
    func replaced(among _: [RowPosition: StoredRecord], below _: [Offset]) -> Set<RowPosition> {
        []
    }
}
