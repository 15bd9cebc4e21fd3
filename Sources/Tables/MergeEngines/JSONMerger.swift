import Bytes
import Configuration
import Encoding
import Fields
import KafkaProtocol
import SchemaCore

/// Merges the members of JSON objects, whose values stay the bytes that they were.
///
/// It changes the cells of the old row, so members keep their order, and new ones follow them.
struct JSONMerger {
    private let rules: FieldRules
    private let functions: [(name: [UInt8], function: MergeEngine.Function)]

    /// Above this number of members, names are found through a dictionary, because a search takes quadratic time.
    private static let fewMembers: Int = 128
    private static let null: [UInt8] = JSON.null.bytes

    init(_ rules: FieldRules) {
        self.rules = rules
        functions = rules.functions.map { (Array($0.utf8), $1) }
    }

    /// Takes an object apart.
    static func split(_ text: RawSpan, into row: inout Row) throws(DataError) {
        guard row.split(json: text) else { throw DataError(.noObject) }
        if row.count == 2, row[0].has("{", at: 0) || row.isNull(0),
            row.names == ["schema", "payload"]
        {
            throw DataError(.connectJSON)
        }
    }

    /// If the table unwraps, moves an object to `event`, and leaves its row without the members that have the placeholder.
    func unwrap(_ value: inout SplitValue) throws(DataError) {
        guard let placeholder = rules.placeholder else { return }
        swap(&value.row, &value.event)
        try Self.split(value.event, into: &value.row, without: placeholder)
    }

    private static func split(
        _ event: borrowing Row, into row: inout Row, without placeholder: DebeziumPlaceholder
    )
        throws(DataError)
    {
        guard let after = event.names.lastIndex(of: "after"),
            (try? split(event[after], into: &row)) != nil
        else { throw DataError(.noEvent) }
        for cell in 0..<row.count where !row.isNull(cell) && placeholder.isSpelled(by: row[cell]) {
            row.remove(cell)
        }
    }

    /// If the table unwraps, replaces a row by the event with that row, and without the old row of one source.
    func wrap(_ value: inout SplitValue) {
        guard rules.unwraps else { return }
        for (cell, name) in value.event.names.enumerated() {
            if name == "before" { Self.clear(cell, in: &value.event) }
            if name == "after" { Self.write(value.row, to: cell, of: &value.event) }
        }
        swap(&value.row, &value.event)
    }

    private static func write(_ row: borrowing Row, to cell: Int, of event: inout Row) {
        try? event.set(cell) { row.write(json: &$0, isCompact: true) }
    }

    private static func clear(_ cell: Int, in row: inout Row) {
        let null: [UInt8] = null
        row.set(cell, to: unsafe null.span.bytes)
    }

    /// Takes the named members of a change, or those that are not null; if it `retracts`, the named ones become null.
    func merge(
        _ new: borrowing Row, setting names: Set<String>?, retracts: Bool, into old: inout Row
    )
        throws(DataError)
    {
        for cell in 0..<(names == nil ? 0 : old.count)
        where old.has(cell) && names?.contains(old.name(of: cell).string) == true
            && (retracts || function(of: old.name(of: cell)) == nil)
        {
            Self.clear(cell, in: &old)
        }
        var cells: [[UInt8]: Int]? = old.count + new.count <= Self.fewMembers ? nil : [:]
        for cell in 0..<(cells == nil ? 0 : old.count) where old.has(cell) {
            cells?[old.name(of: cell).array] = cell
        }
        for cell in 0..<new.count where new.has(cell) && !new.isNull(cell) {
            let name: RawSpan = new.name(of: cell)
            guard names?.contains(name.string) != false else { continue }
            let known: Int? = cells == nil ? old.cell(named: name) : cells?[name.array]
            let outcome: MergeEngine.Function.Outcome =
                if let known, !old.isNull(known) {
                    try combine(name, new[cell], with: old[known])
                } else {
                    try combine(name, new[cell], with: nil)
                }
            switch (outcome, known) {
            case (_, nil):
                cells?[name.array] = old.count
                old.append(cell, of: new)
            case (.old, _): break
            case (.new, let known?): old.set(known, to: new[cell])
            case (.computed(let result), let known?):
                let text: String = result.number
                old.set(known, to: unsafe text.utf8Span.span.bytes)
            }
        }
    }

    /// Throws if a member has a value that its function cannot take.
    func checkOperands(in row: borrowing Row) throws(DataError) {
        for cell in 0..<row.count where !row.isNull(cell) {
            _ = try combine(row.name(of: cell), row[cell], with: nil)
        }
    }

    private func function(of name: RawSpan) -> MergeEngine.Function? {
        for index in functions.indices where name.equals(functions[index].name) {
            return functions[index].function
        }
        return nil
    }

    @inline(__always)
    private func combine(_ name: RawSpan, _ new: RawSpan, with old: RawSpan?) throws(DataError)
        -> MergeEngine.Function.Outcome
    {
        guard let function = function(of: name) else { return .new }
        do throws(DataError) {
            return try function.combine(new, with: old, reading: Self.quantity)
        } catch {
            throw error.inside(field: name.string)
        }
    }

    private static func quantity(_ value: RawSpan) -> Quantity? {
        if value.has("t", at: 0) || value.has("f", at: 0) { return .boolean(value.has("t", at: 0)) }
        guard value.has("\"", at: 0) else { return Quantity(number: value) }
        return Quantity(
            text: value.contains("\\")
                ? Array((JSON(reading: value.array)?.string ?? "").utf8)
                : value.extracting(1..<value.byteCount - 1).array)
    }
}

extension Row {
    /// The names of an object's members.
    var names: [String] { (0..<count).filter { has($0) }.map { name(of: $0).string } }

    /// The names of the members that are not null.
    var namesWithValues: [String] {
        (0..<count).filter { has($0) && !isNull($0) }.map { name(of: $0).string }
    }

    mutating func removeNulls() {
        for cell in 0..<count where isNull(cell) { remove(cell) }
    }
}
