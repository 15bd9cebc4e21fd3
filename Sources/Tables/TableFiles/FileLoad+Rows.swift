package import Encoding
import Fields
import Syscalls

/// The passes that turn a file's cells into the values of their columns.
extension FileLoad {
    /// Reads the file again, and calls `body` with each row as POST /rows takes it, and with its line.
    package func forEachRow(_ body: (JSON, _ line: Int) throws -> Void) throws {
        try read { row in
            var members: [(String, JSON)] = []
            members.reserveCapacity(columns.count)
            for index in columns.indices {
                let value: JSON = try value(at: index, of: row)
                if !value.isNull || namesNull(at: index, of: row) {
                    members.append((columns[index].name, value))
                }
            }
            try body(.object(members), row.line)
        }
    }

    /// Whether a row must name its null, because a column that it lacks would get its default; a new table has none.
    private func namesNull(at index: Int, of row: FileRow) -> Bool {
        guard !isNew, !key.contains(columns[index].name) else { return false }
        return survey.isCSV || row.values.dropFirst(index).first?.isNull == false
            || row.givenNulls.contains(index)
    }

    /// Checks the values of the key and of the columns at these positions.
    func check(_ positions: [Int], refusesRepeats: Bool) throws {
        let keyPositions: [Int] = columns.indices.filter { key.contains(columns[$0].name) }
        let others: [Int] = positions.filter { !keyPositions.contains($0) }
        guard !keyPositions.isEmpty || !others.isEmpty else { return }
        func hash(of row: FileRow) throws(Failure) -> Int {
            var hasher: Hasher = Hasher()
            for index in keyPositions { hasher.combine(try meaning(at: index, of: row)) }
            return hasher.finalize()
        }
        var fingerprints: KeyFingerprints? =
            refusesRepeats && !key.isEmpty ? KeyFingerprints(count: rowCount) : nil
        try read { row in
            let hash: Int = try hash(of: row)
            fingerprints?.add(hash)
            for index in others { _ = try value(at: index, of: row) }
        }
        guard let suspects = fingerprints?.suspects, !suspects.isEmpty else { return }
        var lines: [[[UInt8]]: Int] = [:]
        try read { row in
            guard suspects.contains(try hash(of: row)) else { return }
            // Swift takes two encodings of an accent for equal, but they are two keys.
            let own: [[UInt8]] = try keyPositions.map { Array(try meaning(at: $0, of: row).utf8) }
            guard let first = lines.updateValue(row.line, forKey: own) else { return }
            let values: [String] = keyPositions.map {
                "\(names[$0]) = \((row.values[$0].string ?? row.values[$0].text).prefix(100))"
            }
            throw Failure(
                "line \(row.line) repeats the primary key of line \(first): \(values.joined(separator: ", "))",
                advice:
                    "A table has one row for each key. \(isNew ? "Name all columns that tell the rows apart with --primary-key, or keep" : "Keep") only the last row of each key with --last-row-wins."
            )
        }
    }

    private func meaning(at index: Int, of row: FileRow) throws(Failure) -> String {
        columns[index].meaning(of: try value(at: index, of: row))
    }

    private func read(_ body: (FileRow) throws -> Void) throws {
        var rows: FileRows = try FileRows(open(), reading)
        var count: Int = 0
        while let row = try rows.next() {
            count += 1
            guard row.values.count <= columns.count, count <= rowCount else {
                count = -1
                break
            }
            try body(row)
        }
        guard count == rowCount else { throw Failure("the file has changed while it was read") }
    }

    private func value(_ given: JSON, in column: FileColumn, _ options: FileOptions) -> JSON? {
        survey.isCSV
            ? column.value(ofCell: given, options.decimal ?? .point, options)
            : column.value(of: given, options)
    }

    private func value(at index: Int, of row: FileRow) throws(Failure) -> JSON {
        let given: JSON = index < row.values.count ? row.values[index] : .null
        guard let value = value(given, in: columns[index], options) else {
            throw Failure(
                "line \(row.line), column \(names[index]): \(given.text(escaping: .minimal).prefix(100)) does not fit the type \(columns[index].typeName)",
                advice: remedy(for: given, at: index, in: row.line))
        }
        guard !value.isNull || !columns[index].isRequired else {
            throw Failure(
                "line \(row.line), column \(names[index]): it has no value, and cannot be null",
                advice: skipping(row.line))
        }
        return value
    }

    /// Returns what would make a value fit its column.
    private func remedy(for given: JSON, at index: Int, in line: Int) -> String {
        let column: FileColumn = columns[index]
        if let wider = widerColumns[index], value(given, in: wider, options) != nil {
            return "--widen makes the column wide enough for the file's values."
        }
        var other: FileOptions = options
        let orders: [FileOptions.DateOrder] = FileOptions.DateOrder.allCases.filter {
            other.dates = $0
            return value(given, in: column, other) != nil
        }
        guard orders.isEmpty else {
            return
                "Say with \(orders.map { "--dates \($0)" }.joined(separator: " or ")) whether the day or the month comes first."
        }
        var own: ColumnGuess = ColumnGuess()
        if survey.isCSV { own.add(cell: given, at: line, options) }
        let isText: Bool = survey.isCSV && !own.hasNumbers && !own.hasDates
        let sentences: [String?] = [
            "Correct the value.", isText ? skipping(line) : nil,
            isText && !column.isRequired
                ? "If it stands for no value, use --null \((given.string ?? "").shellWord)." : nil,
            isNew
                ? "--type can name another type."
                : "Another type needs a new table. \(Self.replacing)",
        ]
        return sentences.compactMap { $0 }.joined(separator: " ")
    }

    /// Returns the advice for a line that may have units or totals.
    private func skipping(_ line: Int) -> String? {
        switch line {
        case survey.lines.first:
            "If the row has units, use --skip-first-rows \((options.skipFirstRows ?? 0) + 1)."
        case survey.lines.last:
            "If the row has totals, use --skip-last-rows \((options.skipLastRows ?? 0) + 1)."
        default: nil
        }
    }
}
