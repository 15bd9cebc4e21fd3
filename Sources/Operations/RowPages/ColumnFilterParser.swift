import Arrow
import Fields
import Filtering
import Parquet

/// Makes a ``ColumnFilter`` of a condition in SQL, by recursive descent.
struct ColumnFilterParser {
    var reader: FilterReader
    let find: (ColumnName) throws -> PlacedField

    private static let signs: [(text: String, orders: ClosedRange<Int>, wanted: Bool)] = [
        ("<>", 0...0, false), ("!=", 0...0, false), ("==", 0...0, true), ("=", 0...0, true),
        ("<=", -1...0, true), (">=", 0...1, true), ("<", 0...1, false), (">", -1...0, false),
    ]

    mutating func filter() throws -> ColumnFilter {
        guard !reader.isAtEnd else { return .all([]) }
        let filter: ColumnFilter = try alternatives(depth: 0)
        guard reader.isAtEnd else { throw reader.expected("`and`, `or` or the end") }
        return filter
    }

    private mutating func alternatives(depth: Int) throws -> ColumnFilter {
        var any: [ColumnFilter] = []
        repeat {
            var all: [ColumnFilter] = []
            repeat { all.append(try factor(depth: depth)) } while reader.take("and")
            any.append(all.count == 1 ? all[0] : .all(all))
        } while reader.take("or")
        return any.count == 1 ? any[0] : .any(any)
    }

    private mutating func factor(depth: Int) throws -> ColumnFilter {
        guard depth <= FilterReader.maxDepth else {
            throw reader.error("a filter has at most \(FilterReader.maxDepth) levels")
        }
        if takesNegation() { return try factor(depth: depth + 1).negated }
        if reader.take("(") {
            let inner: ColumnFilter = try alternatives(depth: depth + 1)
            try reader.require(")")
            return inner
        }
        var names: [String] = []
        repeat {
            names.append(String(decoding: try reader.name(), as: UTF8.self))
        } while reader.take(".")
        return try comparison(of: find(ColumnName(steps: names)))
    }

    /// Takes a `not`, unless it is the name of a column that is compared.
    private mutating func takesNegation() -> Bool {
        var after: FilterReader = reader
        guard after.take("not") else { return false }
        var next: FilterReader = after
        guard !next.take("."), !Self.signs.contains(where: { next.take($0.text) }) else {
            return false
        }
        reader = after
        return true
    }

    private mutating func comparison(of column: PlacedField) throws -> ColumnFilter {
        for sign in Self.signs where reader.take(sign.text) {
            return .order(column, sign.orders, [try literal(for: column.field)], sign.wanted)
        }
        let isNullTest: Bool = reader.take("is")
        let wanted: Bool = !reader.take("not")
        if isNullTest {
            try reader.require("null")
            return .isNull(column, wanted)
        }
        guard reader.take("in") else {
            throw reader.expected("a comparison, such as =, >, in or is null")
        }
        try reader.require("(")
        var literals: [ColumnFilter.Literal] = []
        repeat { literals.append(try literal(for: column.field)) } while reader.take(",")
        try reader.require(")")
        return .order(column, 0...0, literals, wanted)
    }

    private mutating func literal(for field: Field) throws -> ColumnFilter.Literal {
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
            let found = unsafe Int128.floor(of: text.span.bytes, scale: scale)
        else { return nil }
        return .integer(found.value, isExact: found.isExact)
    }

    /// Reads a time as a count of so many nanoseconds.
    private mutating func time(unit: Int128) throws -> ColumnFilter.Literal? {
        guard let text = try reader.quoted(by: "'"),
            let time = unsafe TimeText.instant(text.span.bytes)
        else { return nil }
        return .integer(time / unit - (time % unit < 0 ? 1 : 0), isExact: time % unit == 0)
    }
}
