package import TableWriting

/// What a user says about a file where the file itself leaves a doubt.
package struct FileOptions {
    /// The order of day and month in a date such as 03/04/2026.
    package enum DateOrder: String, CaseIterable, Sendable {
        case dmy, mdy
    }

    /// The character before a number's fraction; the other one may group its thousands.
    package enum DecimalMark: String, CaseIterable, Sendable {
        case point = "."
        case comma = ","
    }

    package var delimiter: UInt8?
    /// How many lines precede the header; nil lets the reader recognize a title.
    package var skipLines: Int?
    /// How many rows below the header, and at the end, are no data; nil refuses what looks like units or totals.
    package var skipFirstRows: Int?
    package var skipLastRows: Int?
    /// Whether quotation marks enclose cells; nil takes them so, but refuses a file in which they may hide rows.
    package var quotes: Bool?
    /// The cells of CSV that stand for null in every column.
    package var nulls: [String] = []
    /// The names of the columns of a CSV file that has no header.
    package var header: [String] = []
    /// Whether a cell without quotation marks keeps the blanks around it.
    package var keepsBlanks: Bool = false
    package var decimal: DecimalMark?
    package var dates: DateOrder?
    /// The columns of a new table's primary key.
    package var key: [String] = []
    /// The types of some columns of a new table, such as `string` or `decimal(9,2)`.
    package var types: [(column: String, type: String)] = []
    /// How a new table stores its rows.
    package var format: SchemaGenerator = .avro
    /// Whether a row may replace an earlier row of the file that has its key.
    package var lastRowWins: Bool = false
    /// Whether a new table merges the rows of a key.
    package var merges: Bool = false
    /// Whether the table will get the columns that the file needs; see ``FileLoad/neededColumns``.
    package var widens: Bool = false

    package init() {}

    /// JSON Schema has neither decimals nor times without a zone.
    var storesJSON: Bool { format != .avro }
}
