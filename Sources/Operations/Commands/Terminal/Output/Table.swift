import Syscalls

/// Rows of text under headings, in columns as wide as their longest cell.
package struct Table {
    private var rows: [[String]]

    package init(_ headings: String...) { self.init(headings) }

    package init(_ headings: [String]) {
        rows = [headings]
    }

    /// Adds a row, which has a cell for each heading.
    package mutating func add(_ cells: String...) { add(cells) }

    /// Adds a row whose cells are in an array.
    package mutating func add(_ cells: [String]) {
        precondition(cells.count == rows[0].count, "a cell for every heading")
        rows.append(cells.map(\.printableLine))
    }

    /// The rows, each cell as wide as its column.
    package var paddedRows: [[String]] {
        let widths = rows[0].indices.map { column in
            rows.map { $0[column].terminalWidth }.max() ?? 0
        }
        return rows.map { row in
            zip(row, widths).map { cell, width in
                cell + String(repeating: " ", count: width - cell.terminalWidth)
            }
        }
    }

    /// The lines, without blanks at their ends.
    package var lines: [String] {
        paddedRows.map { cells in
            var line = cells.joined(separator: "  ")
            while line.last == " " { line.removeLast() }
            return line
        }
    }
}

extension String {
    /// A dash if there is nothing to show.
    package var orDash: String { isEmpty ? "-" : self }
}
