import Configuration
import KeyedTables
import LakeColumns
import RowPages
import SchemaClient
import SchemaRegistry
import ServiceMessages
import TableWriting

/// The compiled schemas, the resolved query and the buffers of a request, which later requests on the table can reuse.
///
/// A plan waits in a `PlanPool`, and is valid until its ``Origin`` changes.
final class TablePlan {
    /// All that a plan depends on, except for its query and the table's columns.
    struct Origin: Equatable {
        let answers: RegistryAnswers
        let settings: [String: String]
        let configuration: TopicConfiguration
        let masks: [[String]]
        let partitionCount: Int
    }

    /// Nil for the plan of a table whose columns are not loaded yet.
    let origin: Origin?
    let keys: SubjectSupplier = SubjectSupplier()
    let values: SubjectSupplier = SubjectSupplier()
    /// The query of the call that has made it; an engine repeats its own.
    let query: RowQuery
    /// What that query selects, with the page that it was last answered from.
    var reading: (selection: SelectedColumns, page: RowPage)?
    /// The versions that define the table, once they were looked for.
    var versions: TableVersions??
    /// The column names of the last lookup, as its caller gave them and as the table has them.
    var lookedUpBy: (given: [ColumnName], columns: TableColumns, names: [String])?
    /// The encoding and the partitioner that all keys had at the last lookup; the leaders confirm them at the next.
    var keyLayout: KeyLayout = .unknown

    init(_ origin: Origin?, _ query: RowQuery) {
        self.origin = origin
        self.query = query
    }

    /// About its memory, without that of its suppliers.
    var byteCount: Int {
        (16 << 10) + (reading.map { $0.byteCount + $1.memoryByteCount } ?? 0)
            + (versions??.current.byteCount ?? 0)
    }
}
