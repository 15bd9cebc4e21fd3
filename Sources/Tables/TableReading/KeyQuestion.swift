package import Encoding
import RowPages

/// The keys of a lookup: the names of some columns, and lists with a value for each.
package struct KeyQuestion {
    let values: [[JSON]]
    private let given: [ColumnName]

    /// Each list of `values` has one value for each of the `names`.
    package init(by names: [String], values: [[JSON]]) {
        precondition(values.allSatisfy { $0.count == names.count }, "a value for each column")
        given = names.map { ColumnName($0) }
        self.values = values
    }

    /// The names that the table's description has for the columns.
    func names(in table: OpenTable, mayBeMasked: Bool = false) throws -> [String] {
        if let known = table.plan.lookedUpBy, known.given == given, known.columns == table.columns,
            table.masks.isEmpty
        {
            return known.names
        }
        let names: [String] = try RowSelection.learningColumns(of: table) {
            try given.map(RowSelection(of: table, ignoringMasks: mayBeMasked).ownName)
        }
        table.plan.lookedUpBy = (given, table.columns, names)
        return names
    }
}

extension JSON {
    /// A string without its quotes, and any other value as JSON.
    var plainText: String { string ?? text }
}
