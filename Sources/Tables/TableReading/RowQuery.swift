import Filtering
import RowPages
import Security

/// The columns and rows that a request asks for, checked as far as that is possible without the table.
package struct RowQuery: Equatable {
    /// What happens to a record that cannot be decoded.
    package enum BadRecords: String, CaseIterable {
        case fail, skip, keep
    }

    /// The form in which an answer has its rows.
    package enum Format: Equatable {
        case arrow
        /// At most so many rows, by default with only the columns of the key and the value.
        case json(limit: Int)
        /// The offsets of all rows, each with whether it meets the filter.
        case places
    }

    package var format: Format = .arrow
    /// Whether Variants are given as JSON, which in Arrow is a string.
    package var showsVariants: Bool = false
    /// Nil for the usual columns.
    let columns: [ColumnName]?
    @ExactName var filter: String
    let badRecords: BadRecords?
    /// The columns of the value for which the caller takes the key's fields of the same names.
    let twins: Set<ColumnName>

    static let repetition: TableReadError = TableReadError(
        .invalidRequest, "a column is named twice")

    /// Creates the query of a statement that deletes the rows which meet a filter.
    package init(placesWhere filter: String?, badRecords: BadRecords? = nil) throws {
        try self.init(columns: "__partition,__offset", filter: filter, badRecords: badRecords)
        format = .places
    }

    /// `columns` and `twins` are lists of names, separated by commas.
    package init(
        columns names: String? = nil, filter text: String? = nil, badRecords: BadRecords? = nil,
        twins: String? = nil
    ) throws {
        columns = names.map(ColumnName.list)
        guard Set(columns ?? []).count == columns?.count ?? 0 else { throw Self.repetition }
        _filter = ExactName(text ?? "")
        self.badRecords = badRecords
        self.twins = Set(ColumnName.list(twins ?? ""))
        do { _ = try FilterReader(filter) } catch { throw TableReadError(inFilter: error) }
    }
}
