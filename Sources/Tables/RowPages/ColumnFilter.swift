package import Arrow
package import Filtering
import KafkaProtocol
import Parquet

/// A condition on the typed columns of rows, with SQL's nulls.
///
/// A comparison with a null is neither true nor false, and neither is its negation. So `not` is moved down to the
/// comparisons while parsing, and each of those is evaluated for a whole column at once.
package indirect enum ColumnFilter: FilterTree {
    case all([ColumnFilter])
    case any([ColumnFilter])
    case isNull(LeveledField, Bool)
    /// Whether comparing the value with one of the literals gives a result (-1, 0 or 1) in the range; for a list that is 0.
    case order(LeveledField, ClosedRange<Int>, Literals, Bool)
    case like(LeveledField, TextPattern, Bool)

    /// A value is so large that a pattern could take many seconds for it.
    package struct TooCostly: Error {
        package let column: String
    }

    /// A literal in the type of its column.
    package enum Literal {
        /// An unscaled number, or a count of days or microseconds; if it is not exact, the literal was rounded down to it.
        case integer(Int128, isExact: Bool)
        case floating(Double)
        case bytes([UInt8])
    }

    /// The one literal of a comparison, or those of a list.
    package struct Literals: ExpressibleByArrayLiteral {
        package let all: [Literal]
        /// Nil for a single one.
        fileprivate private(set) var index: ConstantIndex?
        /// About the memory of a list.
        fileprivate private(set) var byteCount: Int = 0

        /// All must have the type of one column.
        package init(_ all: [Literal]) {
            self.all = all
            guard all.count > 1 else { return }
            var index: ConstantIndex = ConstantIndex(capacity: all.count)
            for (position, literal) in all.enumerated() {
                switch literal {
                case .integer(_, isExact: false): break
                case .integer(let number, _): index.add(index.hash(of: number), at: position)
                case .floating(let number): index.add(index.hash(of: number), at: position)
                case .bytes(let bytes):
                    index.add(index.hash(of: unsafe bytes.span.bytes), at: position)
                    byteCount += 32 + bytes.count
                }
            }
            byteCount += index.byteCount + all.count * MemoryLayout<Literal>.stride
            self.index = index
        }

        /// The same for literals that are written out.
        package init(arrayLiteral all: Literal...) { self.init(all) }
    }

    /// Parses a filter; `find` returns the column of a name, whose errors pass through.
    package init(_ text: String, find: @escaping (ColumnName) throws -> LeveledField) throws {
        var parser = ColumnDialect(reader: try FilterReader(text), find: find)
        self = try parser.filter()
    }

    package static func not(_ inner: ColumnFilter) -> ColumnFilter {
        switch inner {
        case .all(let parts): .any(parts.map(not))
        case .any(let parts): .all(parts.map(not))
        case .isNull(let column, let wanted): .isNull(column, !wanted)
        case .order(let column, let orders, let literals, let wanted):
            .order(column, orders, literals, !wanted)
        case .like(let column, let pattern, let wanted): .like(column, pattern, !wanted)
        }
    }

    /// Returns the values to which the filter restricts a field by `=` or `in`; nil if it does not restrict the field to a list.
    ///
    /// `ids` are those of the field, and of any other that always has the same value.
    package func fixedValues(ofField ids: [Int]) -> [Literal]? {
        switch self {
        case .all(let parts): return parts.lazy.compactMap { $0.fixedValues(ofField: ids) }.first
        case .any(let parts):
            let lists: [[Literal]] = parts.compactMap { $0.fixedValues(ofField: ids) }
            return lists.count == parts.count ? Array(lists.joined()) : nil
        case .order(let column, let orders, let literals, let wanted):
            return ids.contains(column.field.id) && orders == 0...0 && wanted ? literals.all : nil
        case .isNull, .like: return nil
        }
    }

    /// The memory to reserve for its lists and its compiled patterns.
    package var byteCount: Int {
        switch self {
        case .all(let parts), .any(let parts): parts.reduce(0) { $0 + $1.byteCount }
        case .isNull: 0
        case .order(_, _, let literals, _): literals.byteCount
        case .like: TextPattern.maxBytes
        }
    }

    /// Returns for each row whether the condition is true; `proceed` is called before each comparison, and may throw.
    func results(in rows: borrowing RowGroup, proceed: () throws -> Void) throws -> [Bool] {
        try proceed()
        var results: [Bool] = []
        results.reserveCapacity(rows.rowCount)
        switch self {
        case .all(let parts), .any(let parts):
            let neutral: Bool = if case .all = self { true } else { false }
            results += repeatElement(neutral, count: rows.rowCount)
            for part in parts {
                for (row, result) in try part.results(in: rows, proceed: proceed).enumerated()
                where result != neutral {
                    results[row] = result
                }
            }
        case .isNull(let column, let wanted):
            rows.withEntries(of: column.leaf) { levels, _ in
                for index in 0..<levels.byteCount / 2 {
                    let (repetition, definition) = levels.levels(ofEntry: index)
                    if repetition == 0 {
                        results.append((definition < column.definition) == wanted)
                    }
                }
            }
        case .order(let column, let orders, let literals, let wanted):
            let first: Literal = literals.all[0]
            guard let index = literals.index else {
                rows.test(column, into: &results) { values, start in
                    (orders ~= first.order(of: values, at: start)) == wanted
                }
                break
            }
            rows.test(column, into: &results) { values, start in
                let hash: UInt64 =
                    switch first {
                    case .integer: index.hash(of: values.integer(at: start))
                    case .floating: index.hash(of: values.floating(at: start))
                    case .bytes:
                        index.hash(
                            of: values.bytes.extracting(start + 4..<values.end(ofValueAt: start)))
                    }
                return index.contains(hash) { literals.all[$0].order(of: values, at: start) == 0 }
                    == wanted
            }
        case .like(let column, let pattern, let wanted):
            var steps: Int = 0
            try rows.test(column, into: &results) { values, start in
                let text: RawSpan = values.bytes.extracting(
                    start + 4..<values.end(ofValueAt: start))
                let cost: Int = pattern.steps(for: text)
                guard cost <= Filter.maxSteps else { throw TooCostly(column: column.field.name) }
                // Many values together can take long too, so the caller gets chances to give up.
                steps += cost
                if steps > Filter.maxSteps {
                    steps = cost
                    try proceed()
                }
                return pattern.occurs(in: text) == wanted
            }
        }
        return results
    }
}

extension RowGroup {
    /// Appends for each row whether `holds` is true for its value in a column outside of lists; a null gives false.
    @inline(always) fileprivate func test(
        _ column: LeveledField, into results: inout [Bool],
        _ holds: (PlainValues, _ start: Int) throws -> Bool
    ) rethrows {
        try withEntries(of: column.leaf) { levels, values in
            var start: Int = 0
            for row in 0..<levels.byteCount / 2 {
                let isPresent: Bool = levels.levels(ofEntry: row).definition == column.definition
                results.append(isPresent ? try holds(values, start) : false)
                if isPresent { start = values.end(ofValueAt: start) }
            }
        }
    }
}

extension ColumnFilter.Literal {
    /// Whether a value is less (-1), equal (0) or greater (1); NaN is greater than any number, as in Spark and PostgreSQL.
    fileprivate func order(of values: PlainValues, at start: Int) -> Int {
        switch self {
        case .integer(let own, let isExact):
            let value: Int128 = values.integer(at: start)
            return value > own ? 1 : value == own && isExact ? 0 : -1
        case .floating(let own):
            let value: Double = values.floating(at: start)
            return value < own ? -1 : value == own ? 0 : 1
        case .bytes(let own):
            let value: RawSpan = values.bytes.extracting(start + 4..<values.end(ofValueAt: start))
            for index in 0..<min(own.count, value.byteCount) {
                let byte: UInt8 = value.integer(at: index)
                if byte != own[index] { return byte < own[index] ? -1 : 1 }
            }
            return (value.byteCount - own.count).signum()
        }
    }
}
