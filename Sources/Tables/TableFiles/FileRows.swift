import Encoding

/// A row of a file, with a value for each of the names that the file has had so far.
struct FileRow {
    var values: [JSON]
    /// The line on which it begins, from 1.
    let line: Int
    /// Whether one of its cells has lost the blanks around it.
    var isTrimmed: Bool = false
    /// The positions of the members that an object in JSON sets to null; it lacks the other nulls.
    var givenNulls: [Int] = []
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

    mutating func next() throws -> FileRow? { try csv?.next() ?? json?.next() }
}
