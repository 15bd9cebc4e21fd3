import Filtering
import RowPages
import Security

/// The parameters that choose columns and rows, checked as far as that needs no table, so before anything is read.
struct RowQuery: Equatable {
    /// Nil for the usual columns.
    let columns: [ColumnName]?
    @ExactName var filter: String
    /// `fail`, `skip` or `keep`; nil if the call does not say.
    let badRecords: String?
    /// The columns of the value for which the caller takes the key's fields of the same names.
    let twins: Set<ColumnName>

    static let repetition: ApiError = ApiError(400, "a column is named twice")

    init(_ query: QueryParameters) throws {
        columns = query.text("columns").map(ColumnName.list)
        guard Set(columns ?? []).count == columns?.count ?? 0 else { throw Self.repetition }
        _filter = ExactName(query.text("filter") ?? "")
        badRecords = try query.choice("badRecords", of: ["fail", "skip", "keep"]) { $0 }
        twins = Set(ColumnName.list(query.text("twins") ?? ""))
        do { _ = try FilterReader(filter) } catch { throw ApiError(inFilter: error) }
    }
}

extension ApiError {
    init(inFilter mistake: FilterError) {
        self.init(400, "the filter has a mistake \(mistake)", position: mistake.position)
    }
}
