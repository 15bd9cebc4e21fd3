import Encoding
package import Spooling
import Syscalls
package import TableWriting

/// A file that has been checked, with the columns into which its rows go.
///
/// The columns of a new table follow from all rows, so no late row can fail to fit. A second pass checks the keys, and the
/// values of columns whose types were fixed before. No pass holds more than a few rows in memory.
package struct FileLoad {
    /// Begins a pass; its result returns the next piece of the file in UTF-8, or nil at the end.
    package typealias Opener = () throws -> () throws -> [UInt8]?

    /// Whether the table, or the schema of its topic, must be created.
    package let isNew: Bool
    /// The column for each of the file's ``names``.
    package private(set) var columns: [DeclaredColumn] = []
    package private(set) var key: [String] = []
    /// The `columns` of POST /rows: those of the file, if the table has others that keep their values.
    package private(set) var partialColumns: [String]?
    /// The columns that the table lacks or has too narrow, for `widen` of PATCH /table.
    package private(set) var neededColumns: [DeclaredColumn] = []
    /// What the user should know of how the file was understood.
    package private(set) var notes: [String]
    let survey: FileSurvey
    let open: Opener
    /// What the user has said, so that each pass finds the same rows.
    let reading: FileOptions
    /// With the file's decimal mark and order of dates, and the table's format.
    private(set) var options: FileOptions
    /// For each position, the column that `--widen` would give it.
    private(set) var widerColumns: [Int: DeclaredColumn] = [:]

    package var names: [String] { survey.names }
    package var rowCount: Int { survey.rowCount }

    /// Checks a file; `table` is nil if the topic does not exist.
    ///
    /// `progress` gets the number of rows so far. `spool` takes the hashes of a large file's keys.
    package init(
        _ open: @escaping Opener, _ given: FileOptions, into table: TableColumnList?,
        spool: Spool? = nil, progress: (Int) throws -> Void
    ) throws {
        self.open = open
        reading = given
        let types: [DeclaredColumn] = try given.types.map { try DeclaredColumn($0, ofType: $1) }
        func typed(_ name: String) -> DeclaredColumn? {
            types.last { DeclaredColumn.find($0.name, among: [Self.named(name)]) != nil }
        }
        survey = try FileSurvey(
            of: FileRows(open(), given), given,
            fixedColumn: { typed($0) ?? table?.column(named: $0) ?? Self.code(named: $0) },
            progress: progress)
        options = survey.options
        notes = survey.notes
        isNew =
            table.map { [survey] in !$0.hasSchema && $0.isEmpty && !survey.names.contains("__value")
            } ?? true
        var chosen: [Int: DeclaredColumn] = [:]
        for type in types { chosen[try position(of: type.name)] = type }
        if let table, !isNew {
            options.format = table.format ?? .plainJSON
            try find(in: table, chosen)
        } else {
            try choose(chosen)
        }
        try check(
            isNew ? chosen.keys.sorted() : Array(columns.indices),
            refusesRepeats: !(given.lastRowWins || isNew && given.merges || table?.merges == true),
            spool)
    }

    /// A column that answers to a name of the file, and to that name in a table.
    private static func named(_ name: String) -> DeclaredColumn {
        DeclaredColumn(name: DeclaredColumn.plainName(name), kind: .string, aliases: [name])
    }

    /// A column whose name says that it has codes is text, because a later file may have one that begins with a zero.
    private static func code(named name: String) -> DeclaredColumn? {
        ["zip", "zipcode", "postcode", "postalcode", "plz", "phone"]
            .contains(name.lowercased().filter(\.isLetter))
            ? DeclaredColumn(name: name, kind: .string) : nil
    }

    private func position(of name: String) throws(Failure) -> Int {
        guard
            let index = names.firstIndex(of: name)
                ?? DeclaredColumn.find(name, among: names.map(Self.named))
        else {
            throw Failure("the file has no column \(name)", advice: "It has \(Self.listed(names)).")
        }
        return index
    }

    /// Returns the column that the values at a position get, unless the user has named a type.
    private mutating func newColumn(at index: Int, _ chosen: DeclaredColumn?) -> DeclaredColumn {
        let (name, guess): (String, ColumnGuess) = (names[index], survey.guesses[index])
        if var column = chosen ?? Self.code(named: name) {
            column.name = name
            return column
        }
        let column: DeclaredColumn = guess.column(named: name, options)
        var ordered: FileOptions = options
        ordered.dates = options.dates ?? guess.dates.orders.first
        if column.kind == .string, guess.column(named: name, ordered).kind != .string {
            let remedy: String = guess.dates.orders.map { "--dates \($0)" }.joined(
                separator: " or ")
            notes.append(
                "the column \(name) stays text, because the file does not show whether its dates begin with the day or the month; \(remedy) makes it a date"
            )
        }
        return column
    }

    private mutating func choose(_ chosen: [Int: DeclaredColumn]) throws(Failure) {
        for index in names.indices { columns.append(newColumn(at: index, chosen[index])) }
        let positions: [Int] = try options.key.map(position)
        columns = try DeclaredColumn.named(columns, in: options.format)
        key = positions.map { columns[$0].name }
        for index in positions { columns[index].isRequired = true }
    }

    private mutating func find(in table: TableColumnList, _ chosen: [Int: DeclaredColumn])
        throws(Failure)
    {
        key = table.key
        let wanted: Set<String> = Set(options.key.map { table.column(named: $0)?.name ?? $0 })
        guard wanted.isEmpty || wanted == Set(key) else {
            throw Failure(
                "the table exists, and \(key.isEmpty ? "has no primary key" : "its primary key is \(Self.listed(key))")",
                advice: "Leave out --primary-key. \(Self.replacing)")
        }
        for index in names.indices {
            let column: DeclaredColumn = try column(at: index, in: table, chosen[index])
            guard !columns.contains(where: { $0.name == column.name }) else {
                throw Failure("two columns of the file mean the column \(column.name)")
            }
            columns.append(column)
        }
        let missing: [DeclaredColumn] = table.columns.filter { own in
            !columns.contains { $0.name == own.name }
        }
        if table.keepsColumns, !missing.isEmpty { partialColumns = columns.map(\.name) }
        if let needed = missing.first(where: {
            $0.isRequired && !table.keepsColumns || key.contains($0.name)
        }) {
            throw Failure("the file lacks the column \(needed.name), which cannot be null")
        }
        let lacking: [String] = missing.filter { $0.kind != .extra }.map(\.name)
        if !lacking.isEmpty, table.hasSchema {
            let effect: String =
                table.keepsColumns
                ? "stored rows keep their values there" : "its rows have null or the default there"
            notes.append("the file lacks \(Self.listed(lacking)), so \(effect)")
        }
    }

    /// Returns the column of an existing table for a position of the file, as it will be once the table is widened.
    private mutating func column(
        at index: Int, in table: TableColumnList, _ chosen: DeclaredColumn?
    )
        throws(Failure) -> DeclaredColumn
    {
        let widens: Bool = options.widens && table.format != nil
        guard var column = table.column(named: names[index]) else {
            guard widens else { throw Self.lack(of: names[index], in: table) }
            var added: DeclaredColumn = newColumn(at: index, chosen)
            added.name = DeclaredColumn.name(for: added.name, in: options.format)
            neededColumns.append(added)
            return added
        }
        let isKey: Bool = key.contains(column.name)
        column.isRequired = column.isRequired || isKey
        var wider: DeclaredColumn = chosen ?? survey.guesses[index].widening(column, options)
        (wider.name, wider.isRequired) = (column.name, column.isRequired)
        guard wider.typeName != column.typeName else { return column }
        let canWiden: Bool = table.format != nil && !isKey
        if widens, canWiden {
            neededColumns.append(wider)
            return wider
        }
        guard chosen == nil else {
            throw Failure(
                "the table exists, and its column \(column.name) has the type \(column.typeName)",
                advice:
                    "Leave out its --type\(canWiden && column.isNumber && wider.isNumber ? ", or add --widen if the new type is wider" : ""). \(Self.replacing)"
            )
        }
        if canWiden { widerColumns[index] = wider }
        return column
    }

    private static func lack(of name: String, in table: TableColumnList) -> Failure {
        let others: String = "It has \(listed(table.columns.map(\.name)))."
        return Failure(
            "the table has no column \(name)",
            advice: !table.hasSchema
                ? "Its topic has records without a schema. `\(commandLine("schema infer", table.topic))` proposes one for JSON."
                : table.format == nil
                    ? "\(others) Its columns come from the schema of its producers."
                    : "\(others) --widen adds the columns that it lacks.")
    }

    /// The console shows this too, and cannot replace a table itself.
    static let replacing: String =
        "The command's option --replace makes the table anew, without its present rows."

    private static func listed(_ names: [String]) -> String {
        names.prefix(30).joined(separator: ", ") + (names.count > 30 ? ", ..." : "")
    }
}
