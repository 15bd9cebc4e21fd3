import Encoding

/// A row of a file.
///
/// A pass reads all its rows into the same one, so a row of CSV allocates nothing.
struct FileRow {
    /// The line on which it begins, from 1.
    var line: Int = 0
    /// A row of CSV, and the range of each cell in it; nil for null.
    var text: [UInt8] = []
    var cells: [Range<Int>?] = []
    /// Whether one of its cells has lost the blanks around it.
    var isTrimmed: Bool = false
    /// A row of JSON has a value for each of the names that the file has had so far.
    var values: [JSON] = []
    /// The positions of the members that an object in JSON sets to null; it lacks the other nulls.
    var givenNulls: [Int] = []

    /// The cells of CSV as texts, for the few rows that are looked at closely.
    var strings: [String?] { cells.map(string) }

    /// Whether a cell of CSV is neither null nor empty.
    func hasText(at index: Int) -> Bool { cells[index]?.isEmpty == false }

    /// Returns a cell of CSV or a value of JSON.
    func value(at index: Int) -> JSON {
        guard cells.isEmpty else { return JSON(string(in: cells[index])) }
        return index < values.count ? values[index] : .null
    }

    private func string(in cell: Range<Int>?) -> String? {
        cell.map { String(decoding: text[$0], as: UTF8.self) }
    }
}

/// One pass through the rows of a file in CSV or JSON; its content tells the format.
struct FileRows {
    private(set) var csv: CSVRows?
    private var json: JSONRows?

    /// `read` returns the next piece of the file in UTF-8, or nil at its end.
    init(_ read: @escaping () throws -> [UInt8]?, _ options: FileOptions) throws {
        let text: FileText = try FileText(read)
        try text.requireText()
        json = JSONRows(text)
        if json == nil { csv = try CSVRows(text, options) }
    }

    var names: [String] { csv?.header.names ?? json?.names ?? [] }

    /// Reads the next row; false at the end.
    mutating func read(into row: inout FileRow) throws -> Bool {
        if let hasRow = try csv?.read(into: &row) { return hasRow }
        guard let next = try json?.next() else { return false }
        row = next
        return true
    }
}
