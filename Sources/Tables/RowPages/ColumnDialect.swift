import Arrow
import Encoding
import Fields
import Filtering
import Parquet

/// The filter of rows, which is SQL: a subject is a column, and a constant is read in the type of that column.
struct ColumnDialect: FilterParser {
    var reader: FilterReader
    let find: (ColumnName) throws -> LeveledField
    private(set) var conditionCount: Int = 0

    /// Each condition is a pass over its column.
    private static let maxConditions: Int = 1024

    static let equatesNull: Bool = false
    static let allowsNotAsName: Bool = true

    func presence(of column: LeveledField) -> ColumnFilter { .isNull(column, false) }

    func ordering(
        of column: LeveledField, in orders: ClosedRange<Int>, _ literals: [ColumnFilter.Literal]
    ) -> ColumnFilter {
        .order(column, orders, ColumnFilter.Literals(literals), true)
    }

    mutating func readSubject() throws -> LeveledField {
        conditionCount += 1
        guard conditionCount <= Self.maxConditions else {
            throw reader.error(
                "a filter has at most \(Self.maxConditions) conditions; `in (...)` counts as one")
        }
        var names: [String] = []
        repeat {
            names.append(String(decoding: try reader.name(), as: UTF8.self))
        } while reader.take(".")
        return try find(ColumnName(steps: names))
    }

    mutating func readOwnTest(of column: LeveledField) throws -> ColumnFilter {
        if reader.take("between") {
            let low: ColumnFilter.Literal = try readConstant(for: column)
            try reader.require("and")
            let high: ColumnFilter.Literal = try readConstant(for: column)
            return .all([.order(column, 0...1, [low], true), .order(column, -1...0, [high], true)])
        }
        guard reader.take("like") else {
            throw reader.expected("a comparison, such as =, >, in, between, like or is null")
        }
        // The wildcards stand for characters, which bytes need not be.
        guard case .string = column.field.type else {
            throw reader.error("\(column.field.name) is no string, so `like` does not apply to it")
        }
        return .like(
            column, try reader.pattern(inSingleQuotes: true, TextPattern.init(like:)), true)
    }

    mutating func readConstant(for column: LeveledField) throws -> ColumnFilter.Literal {
        let field: Field = column.field
        let start: Int = reader.position
        let (found, kind): (ColumnFilter.Literal?, String) =
            switch field.type {
            case .boolean:
                (
                    ["false", "true"].firstIndex { reader.take($0) }.map {
                        .integer(Int128($0), isExact: true)
                    }, "true or false"
                )
            case .int, .long: (number(scale: 0), "a number")
            case .decimal(_, let scale): (number(scale: scale), "a number")
            case .float:
                (numberText().flatMap { Float($0) }.map { .floating(Double($0)) }, "a number")
            case .double: (numberText().flatMap { Double($0) }.map { .floating($0) }, "a number")
            case .date: (try time(unit: 86_400_000_000_000), "a date, such as '2026-12-01'")
            case .timestamp, .timestamptz:
                (try time(unit: 1000), "a time, such as '2026-12-01T10:00:00Z'")
            case .string, .binary:
                (try reader.quoted(by: "'").map { .bytes($0) }, "a text in single quotes")
            case .variant, .struct, .list, .map: (nil, "nothing; only `is null` applies to it")
            }
        guard let found else {
            throw reader.error("\(field.name) is compared with \(kind)", at: start)
        }
        return found
    }

    private mutating func numberText() -> String? {
        reader.numberText().map { String(decoding: $0, as: UTF8.self) }
    }

    private mutating func number(scale: Int) -> ColumnFilter.Literal? {
        guard let text = reader.numberText(),
            let found = unsafe DecimalNumber(text.span.bytes)?.floor(scale: scale)
        else { return nil }
        return .integer(found.value, isExact: found.isExact)
    }

    /// Reads a quoted time as a count of units, each `unit` nanoseconds long.
    private mutating func time(unit: Int128) throws -> ColumnFilter.Literal? {
        guard let text = try reader.quoted(by: "'"),
            let time = unsafe TimeText.instant(text.span.bytes)
        else { return nil }
        return .integer(time / unit - (time % unit < 0 ? 1 : 0), isExact: time % unit == 0)
    }
}
