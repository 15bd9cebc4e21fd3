package import Encoding
import Fields
import Syscalls

/// A file that has been read once, with the columns into which its rows go.
///
/// The columns of a new table follow from all rows, so no late row can fail to fit. For a table that exists, and for types
/// that the user has named, a second pass checks each value. No pass holds more than a row in memory.
package struct FileLoad {
    /// Begins a pass; its result returns the next piece of the file in UTF-8, or nil at the end.
    package typealias Opener = () throws -> () throws -> [UInt8]?

    /// Whether the table, or the schema of its topic, must be created.
    package let isNew: Bool
    /// The column for each of the file's ``names``.
    package private(set) var columns: [FileColumn] = []
    package let names: [String]
    package private(set) var key: [String] = []
    /// The `columns` of POST /rows: those of the file, if the table has others that keep their values.
    package private(set) var partialColumns: [String]?
    /// The columns that the table lacks or has too narrow, for `widen` of PATCH /table.
    package private(set) var neededColumns: [FileColumn] = []
    package private(set) var rowCount: Int = 0
    /// What the user should know of how the file was understood.
    package private(set) var notes: [String] = []
    private var marks: [FileOptions.DecimalMark] = []
    private let open: Opener
    private let options: FileOptions

    /// Checks a file; `table` is nil if the topic does not exist.
    ///
    /// `progress` gets the number of rows so far.
    package init(
        _ open: @escaping Opener, _ options: FileOptions, into table: TableColumnList?,
        progress: (Int) throws -> Void
    ) throws {
        self.open = open
        self.options = options
        var rows: FileRows = try FileRows(open(), options)
        var guesses: [ColumnGuess] = rows.names.map { _ in ColumnGuess() }
        let isCSV: Bool = rows.csv != nil
        while let row = try rows.next() {
            while guesses.count < row.values.count { guesses.append(ColumnGuess()) }
            for (index, value) in row.values.enumerated() {
                if isCSV {
                    guesses[index].add(cell: value, options)
                } else {
                    guesses[index].add(value, options)
                }
            }
            rowCount += 1
            try progress(rowCount)
        }
        names = rows.names
        guard !names.isEmpty else { throw Failure("the file has no columns") }
        isNew =
            table.map { [names] in !$0.hasSchema && $0.isEmpty && !names.contains("__value") }
            ?? true
        if let line = rows.csv?.firstTrimmedLine {
            notes.append(
                "blanks around cells are removed, as in line \(line); --keep-blanks keeps them")
        }
        if let line = rows.csv?.titleLine {
            notes.append(
                "the text up to line \(line) was taken for a title; --skip-lines overrides that")
        }
        let found: [[FileOptions.DecimalMark]] =
            isCSV
            ? marks(in: guesses, withSemicolons: rows.csv?.delimiter == UInt8(ascii: ";"))
            : guesses.map { _ in [.point] }
        if let table, !isNew {
            try find(in: table)
        } else {
            try choose(by: guesses, found.map(\.first))
        }
        for (index, guess) in guesses.enumerated() {
            let kind: FileColumn.Kind = columns[index].kind
            if found[index].count > 1, let example = guess.example, kind != .string {
                throw Failure(
                    "column \(names[index]): \(example) can have a decimal mark or a separator of thousands",
                    advice: "Name the decimal mark with --decimal . or --decimal ,")
            }
            if guess.hasDoubtfulDates, kind == .string, isNew {
                notes.append(
                    "the column \(names[index]) stays text, because its dates can begin with the day or the month; --dates dmy or --dates mdy makes it a date"
                )
            }
        }
        marks = found.map { $0.first ?? options.decimal ?? .point }
        guard
            !isNew || !options.types.isEmpty
                || key.contains(where: { name in
                    columns.indices.contains {
                        columns[$0].name == name && guesses[$0].mayLackValues(of: rowCount)
                    }
                })
        else { return }
        try forEachRow { _, _ in }
    }

    /// Returns for each column the decimal marks that it may have; a column in doubt follows the others.
    private func marks(in guesses: [ColumnGuess], withSemicolons: Bool) -> [[FileOptions
        .DecimalMark]]
    {
        let own: [[FileOptions.DecimalMark]] = guesses.map {
            $0.marks(withSemicolons: withSemicolons || options.decimal == .comma)
        }
        if let given = options.decimal { return own.map { $0.filter { $0 == given } } }
        let certain: Set<FileOptions.DecimalMark> = Set(own.filter { $0.count == 1 }.joined())
        return own.map { $0.count > 1 && certain.count == 1 ? Array(certain) : $0 }
    }

    private mutating func choose(by guesses: [ColumnGuess], _ marks: [FileOptions.DecimalMark?])
        throws
    {
        columns = guesses.indices.map { index in
            // A later file may have a code that begins with a zero.
            let isCode: Bool = ["zip", "zipcode", "postcode", "postalcode", "plz", "phone"]
                .contains(names[index].lowercased().filter(\.isLetter))
            return isCode
                ? FileColumn(name: names[index], kind: .string)
                : guesses[index].column(named: names[index], marks[index], options)
        }
        for (name, type) in options.types {
            let index: Int = try position(of: name)
            columns[index] = try FileColumn(names[index], ofType: type)
        }
        let positions: [Int] = try options.key.map(position)
        if !options.storesJSON { columns = try FileColumn.withPlainNames(columns) }
        key = positions.map { columns[$0].name }
        for index in positions { columns[index].isRequired = true }
    }

    private func position(of name: String) throws(Failure) -> Int {
        guard
            let index = FileColumn.find(name, among: columns)
                ?? FileColumn.find(name, among: (try? FileColumn.withPlainNames(columns)) ?? [])
        else {
            throw Failure("the file has no column \(name)", advice: "It has \(Self.listed(names)).")
        }
        return index
    }

    private mutating func find(in table: TableColumnList) throws(Failure) {
        key = table.key
        let wanted: Set<String> = Set(
            options.key.map { name in
                FileColumn.find(name, among: table.columns).map { table.columns[$0].name } ?? name
            })
        guard wanted.isEmpty || wanted == Set(key), options.types.isEmpty else {
            throw Failure(
                "the table exists, so its key and its types cannot be chosen",
                advice: key.isEmpty
                    ? "It has no primary key." : "Its primary key is \(Self.listed(key)).")
        }
        for name in names {
            guard let index = FileColumn.find(name, among: table.columns) else {
                throw Failure(
                    "the table has no column \(name)",
                    advice: table.hasSchema
                        ? "It has \(Self.listed(table.columns.map(\.name)))."
                        : "Its topic has records without a schema. `strom schema infer TOPIC` proposes one for JSON."
                )
            }
            var column: FileColumn = table.columns[index]
            guard !columns.contains(where: { $0.name == column.name }) else {
                throw Failure("two columns of the file mean the column \(column.name)")
            }
            column.isRequired = column.isRequired || key.contains(column.name)
            columns.append(column)
        }
        let missing: [FileColumn] = table.columns.filter { own in
            !columns.contains { $0.name == own.name } && own.kind != .extra
        }
        if table.keepsColumns, columns.count < table.columns.count {
            partialColumns = columns.map(\.name)
        }
        if let needed = missing.first(where: {
            $0.isRequired && !table.keepsColumns || key.contains($0.name)
        }) {
            throw Failure("the file lacks the column \(needed.name), which cannot be null")
        }
        if !missing.isEmpty, table.hasSchema {
            let effect: String =
                table.keepsColumns
                ? "stored rows keep their values there" : "its rows have no value there"
            notes.append("the file lacks \(Self.listed(missing.map(\.name))), so \(effect)")
        }
    }

    private static func listed(_ names: [String]) -> String {
        names.prefix(30).joined(separator: ", ") + (names.count > 30 ? ", ..." : "")
    }

    /// Reads the file again, and calls `body` with each row as POST /rows takes it, and with its line.
    package func forEachRow(_ body: (JSON, _ line: Int) throws -> Void) throws {
        var rows: FileRows = try FileRows(open(), options)
        let isCSV: Bool = rows.csv != nil
        var count: Int = 0
        while let row = try rows.next(), row.values.count <= columns.count {
            var members: [(String, JSON)] = []
            members.reserveCapacity(columns.count)
            for index in columns.indices {
                let given: JSON = index < row.values.count ? row.values[index] : .null
                switch isCSV
                    ? columns[index].value(ofCell: given, marks[index], options)
                    : columns[index].value(of: given, options)
                {
                case nil: throw misfit(given, in: index, at: row.line)
                case .null? where columns[index].isRequired:
                    throw Failure(
                        "line \(row.line), column \(names[index]): it has no value, and cannot be null"
                    )
                case .null?: continue
                case let value?: members.append((columns[index].name, value))
                }
            }
            count += 1
            try body(.object(members), row.line)
        }
        guard count == rowCount else { throw Failure("the file has changed while it was read") }
    }

    private func misfit(_ value: JSON, in index: Int, at line: Int) -> Failure {
        var guess: ColumnGuess = ColumnGuess()
        guess.add(value, options)
        return Failure(
            "line \(line), column \(names[index]): \(value.text.prefix(100)) does not fit the type \(columns[index].typeName)",
            advice: guess.hasDoubtfulDates
                ? "Say with --dates dmy or --dates mdy whether the day or the month comes first."
                : nil)
    }
}
