package import Bytes
package import Configuration
package import Encoding
package import Fields
package import KafkaProtocol
package import KeyedTables
package import LakeColumns
package import RecordText
package import SchemaClient
package import SchemaFormats

/// What a ``TableWriter`` needs to know of a topic; the reader of tables provides it, so both see the same columns.
package protocol WritableTable {
    var name: String { get }
    var topicID: Uuid { get }
    var configuration: TopicConfiguration { get }
    var columns: TableColumns { get }
    var modes: ColumnModes { get }
    /// Whether some fields of its records are hidden from the caller.
    var hasMasks: Bool { get }
    /// The columns of the value, without those that were dropped.
    var valueColumns: [Column] { get }
    /// The columns of the decoded key with their names in calls; empty if keys are only bytes.
    var keyColumns: [(name: String, column: Column)] { get }
    /// The columns of the value that repeat a field of the key.
    var twinColumns: [Column] { get }
    /// Nil if its columns follow its producers.
    var versions: TableVersions? { get }
    func supplier(of part: RecordPart) -> SubjectSupplier
    /// The newest version of a part's subject that writers can use; nil if it has none, or if the topic's mode uses no schema.
    func newestSchema(of part: RecordPart) throws -> CompiledSchema?
    /// Returns the destinations of keys that are given as the values of their columns, and why they may be wrong.
    func destinations(of keys: [[JSON]]) throws -> (
        all: [[KeyPlacer.Destination]], warning: String?
    )
    /// Returns how keys are serialized and placed, if that needs no lookup and their columns are scalars.
    func keyPlan() throws -> (plan: KeyPlan, placer: KeyPlacer)?
    /// Returns where the current rows of such keys are.
    func positions(of keys: [[JSON]]) throws -> [[RowPosition]]
    /// Returns the rows at these positions, as far as the log or the lake table still has them.
    func rows(at positions: Set<RowPosition>) throws -> [RowPosition: StoredRecord]
    /// Returns for each partition an offset below which all later reads see every committed record.
    func stableEnds() throws -> [Offset]
    /// Returns the positions of those rows whose keys have a later record; it may overlook one from `ends` on.
    func replaced(among rows: [RowPosition: StoredRecord], below ends: [Offset]) throws -> Set<
        RowPosition
    >
}

extension TopicConfiguration {
    /// Whether a writer that lacks some columns must take them from the stored row.
    ///
    /// The merge engines `partial` and `aggregate` keep such columns themselves, and `first` changes no row.
    package var keepsMissingColumns: Bool {
        switch definition.role {
        case .merged(.fields), .merged(.first): false
        default: isKeyed && definition.isCreatedTable
        }
    }
}

/// Where the record of a row is.
package struct RowPosition: Hashable {
    package let partition: Int32
    package let offset: Int64

    package init(partition: Int32, offset: Int64) {
        self.partition = partition
        self.offset = offset
    }
}

/// The record of a row.
package struct StoredRecord {
    package let record: ProducedRecord
    /// The value in JSON, if only a lake table has the row, and that has not kept the value's bytes.
    package let fields: JSON?

    package init(_ record: ProducedRecord, fields: JSON? = nil) {
        self.record = record
        self.fields = fields
    }
}
