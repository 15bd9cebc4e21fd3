import KafkaProtocol
import LakeColumns
import LakeService
import RowPages
import ServiceMessages

/// What the calls on a table work out again and again, for as long as the metadata and the registry stay as they are.
final class TablePlan {
    struct Origin: Equatable {
        let metadataOffset: Offset
        let registryRevision: Int
    }

    /// Nil for the plan of a table whose columns are not loaded yet.
    let origin: Origin?
    let keys: SubjectSupplier = SubjectSupplier()
    let values: SubjectSupplier = SubjectSupplier()
    /// The query of the call that has made it; an engine repeats its own.
    let query: RowQuery
    /// What that query selects, with the page that it was last answered from.
    var reading: (selection: SelectedColumns, page: RowPage)?
    /// The names by which keys were last given, and their own names in those columns.
    var lookedUpBy: (given: [ColumnName], columns: TableColumns, names: [String])?
    /// What the keys had in common at the last look-up; the next one has the leaders confirm that.
    var keyLayout: KeyLayout = .unknown

    init(_ origin: Origin?, _ query: RowQuery) {
        self.origin = origin
        self.query = query
    }

    /// About its memory.
    var byteCount: Int { (16 << 10) + (reading.map { $0.byteCount + $1.memoryByteCount } ?? 0) }
}
