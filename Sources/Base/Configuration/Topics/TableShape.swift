/// A table with the changes of an upsert table, by its word in `strom.lake.history`.
package enum TableHistory: String, CaseIterable, Sendable {
    /// Has a row for each row that came or went.
    case changelog
    /// Has a row for each change, with the rows before and after it.
    case binlog

    /// The suffix that is appended to the upsert table's name.
    package var suffix: String { "__" + rawValue }

    fileprivate var bit: Int8 { self == .changelog ? 2 : 4 }
}

/// What is fixed when a table is made: whether it has a row for each record or for each key, its histories, and
/// whether it unwraps change events.
package struct TableShape: Equatable, Sendable {
    /// The encoding in metadata records and requests; 0 for an append table.
    package let bits: Int8

    /// A row for each record.
    package static var append: TableShape { TableShape(bits: 0) }

    package init(bits: Int8) { self.bits = bits }

    /// A row for each partition and key.
    package init(upsertWith histories: [TableHistory], unwraps: Bool = false) {
        bits = histories.reduce(unwraps ? 9 : 1) { $0 | $1.bit }
    }

    /// Whether a record replaces the row of its key.
    package var isUpsert: Bool { bits != 0 }

    /// Whether its rows are those that Debezium's change events describe.
    package var unwraps: Bool { bits & 8 != 0 }

    /// Its word in `strom.lake.mode`.
    package var mode: String { isUpsert ? "upsert" : "append" }

    /// The tables that are committed with it.
    package var histories: [TableHistory] { TableHistory.allCases.filter { bits & $0.bit != 0 } }
}
