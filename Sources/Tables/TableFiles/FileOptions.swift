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
    /// Whether a new table has JSON Schema, which has neither decimals nor times without a zone.
    package var storesJSON: Bool = false
    /// Whether a new table merges the rows of a key.
    package var merges: Bool = false
    /// Whether the table will get the columns that the file needs; see ``FileLoad/neededColumns``.
    package var widens: Bool = false

    package init() {}
}
