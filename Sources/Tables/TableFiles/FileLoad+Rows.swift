import Encoding
import SchemaCore
import Spooling
import Syscalls
import TableWriting

/// The passes that turn a file's cells into the values of their columns.
extension FileLoad {
    /// What the passes need of a column.
    private struct Step {
        let index: Int
        let writer: CellWriter
        let isRequired: Bool
    }

    private func step(at index: Int) -> Step {
        Step(
            index: index, writer: CellWriter(columns[index], options.decimal, options.dates),
            isRequired: columns[index].isRequired)
    }

    /// Reads the file again, and calls `body` with the JSON of each row as POST /rows takes it, and with its line.
    package func forEachRow(_ body: (RawSpan, _ line: Int) throws -> Void) throws {
        var names: JSONWriter = JSONWriter()
        // A row must name its null, because a column that it lacks would get its default; a new table has none.
        let members: [(step: Step, name: Range<Int>, namesNull: Bool)] = columns.indices.map {
            let start: Int = names.count
            names.write(value: .string(columns[$0].name))
            names.write(":")
            return (step(at: $0), start..<names.count, !isNew && !key.contains(columns[$0].name))
        }
        var json: JSONWriter = JSONWriter()
        try read { row, text in
            json.removeAll()
            json.write("{")
            for (step, name, namesNull) in members {
                let start: Int = json.count
                if start > 1 { json.write(",") }
                json.write(verbatim: names.bytes.extracting(name))
                if try write(step, of: row, text, to: &json) { continue }
                if namesNull,
                    survey.isCSV || !row.value(at: step.index).isNull
                        || row.givenNulls.contains(step.index)
                {
                    json.writeNull()
                } else {
                    json.truncate(to: start)
                }
            }
            json.write("}")
            try body(json.bytes, row.line)
        }
    }

    /// Checks the values of the key and of the columns at these positions.
    func check(_ positions: [Int], refusesRepeats: Bool, _ spool: Spool?) throws {
        let keyPositions: [Int] = columns.indices.filter { key.contains(columns[$0].name) }
        let keySteps: [Step] = keyPositions.map(step)
        let others: [Step] = positions.filter { !keyPositions.contains($0) }.map(step)
        guard !keySteps.isEmpty || !others.isEmpty else { return }
        var json: JSONWriter = JSONWriter()
        // It leaves the key's one spelling in `json`.
        func hash(of row: FileRow, _ text: RawSpan) throws(Failure) -> Int {
            json.removeAll()
            for step in keySteps {
                let start: Int = json.count
                _ = try write(step, of: row, text, to: &json)
                step.writer.unify(from: start, in: &json)
                json.write(",")
            }
            var hasher: Hasher = Hasher()
            unsafe json.bytes.withUnsafeBytes { unsafe hasher.combine(bytes: $0) }
            return hasher.finalize()
        }
        var hashes: RepeatedHashes? =
            refusesRepeats && !key.isEmpty ? RepeatedHashes(count: rowCount, spool: spool) : nil
        try read { row, text in
            let hash: Int = try hash(of: row, text)
            try hashes?.add(hash)
            for step in others { _ = try write(step, of: row, text, to: &json) }
        }
        guard let suspects = try hashes?.repeats(), !suspects.isEmpty else { return }
        var lines: [[UInt8]: Int] = [:]
        try read { row, text in
            // Swift takes two encodings of an accent for equal, but they are two keys.
            guard suspects.contains(try hash(of: row, text)),
                let first = lines.updateValue(row.line, forKey: Array(json.text.utf8))
            else { return }
            let values: [String] = keyPositions.map {
                "\(names[$0]) = \((row.value(at: $0).string ?? row.value(at: $0).text).prefix(100))"
            }
            throw Failure(
                "line \(row.line) repeats the primary key of line \(first): \(values.joined(separator: ", "))",
                advice:
                    "A table has one row for each key. \(isNew ? "Name all columns that tell the rows apart with --primary-key, or keep" : "Keep") only the last row of each key with --last-row-wins."
            )
        }
    }

    /// Calls `body` with each row, and with its text.
    private func read(_ body: (FileRow, RawSpan) throws -> Void) throws {
        var rows: FileRows = try FileRows(open(), reading)
        var row: FileRow = FileRow()
        var count: Int = 0
        while try rows.read(into: &row) {
            count += 1
            guard row.values.count <= columns.count, count <= rowCount,
                row.cells.count == (survey.isCSV ? columns.count : 0)
            else {
                count = -1
                break
            }
            let text: [UInt8] = row.text
            try body(row, unsafe text.span.bytes)
        }
        guard count == rowCount else { throw Failure("the file has changed while it was read") }
    }

    /// Appends a value of a row, unless it is null, and returns whether it has.
    @inline(always)
    private func write(_ step: Step, of row: FileRow, _ text: RawSpan, to json: inout JSONWriter)
        throws(Failure) -> Bool
    {
        var outcome: CellWriter.Outcome = survey.isCSV ? .null : .nested
        if survey.isCSV, let cell = row.cells[step.index] {
            outcome = step.writer.write(cell: text.extracting(cell), to: &json)
        }
        if outcome == .nested {
            outcome = write(row.value(at: step.index), in: columns[step.index], options, to: &json)
        }
        guard outcome == .written || outcome == .null && !step.isRequired else {
            throw refusal(at: step.index, of: row, isNull: outcome == .null)
        }
        return outcome == .written
    }

    private func write(
        _ given: JSON, in column: DeclaredColumn, _ options: FileOptions, to json: inout JSONWriter
    ) -> CellWriter.Outcome {
        guard survey.isCSV, let cell = given.string else {
            return column.write(given, options, to: &json)
        }
        return column.write(cell: cell, options, to: &json)
    }

    private func fits(_ given: JSON, in column: DeclaredColumn, _ options: FileOptions) -> Bool {
        var json: JSONWriter = JSONWriter()
        return write(given, in: column, options, to: &json) != .misfit
    }

    private func refusal(at index: Int, of row: FileRow, isNull: Bool) -> Failure {
        let cell: String = "line \(row.line), column \(names[index])"
        guard !isNull else {
            return Failure(
                "\(cell): it has no value, and cannot be null", advice: skipping(row.line))
        }
        let given: JSON = row.value(at: index)
        return Failure(
            "\(cell): \(given.text(escaping: .minimal).prefix(100)) does not fit the type \(columns[index].typeName)",
            advice: remedy(for: given, at: index, in: row.line))
    }

    /// Returns what would make a value fit its column.
    private func remedy(for given: JSON, at index: Int, in line: Int) -> String {
        let column: DeclaredColumn = columns[index]
        if let wider = widerColumns[index], fits(given, in: wider, options) {
            return "--widen makes the column wide enough for the file's values."
        }
        var other: FileOptions = options
        let orders: [FileOptions.DateOrder] = FileOptions.DateOrder.allCases.filter {
            other.dates = $0
            return fits(given, in: column, other)
        }
        guard orders.isEmpty else {
            return
                "Say with \(orders.map { "--dates \($0)" }.joined(separator: " or ")) whether the day or the month comes first."
        }
        let own: ColumnGuess = ColumnGuess.of(cell: given.string, options.dates)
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
