import Encoding
import Security

/// Selects records by a condition and a search text, as docs/reference/filters.md describes.
///
/// ``FilterParser`` compiles the condition into a tree once, and the tree is evaluated on each record's bytes in place.
/// Filters come from users and run inside brokers, so each record has a budget of steps; one that exceeds it fails with
/// ``TooCostly``. A filter belongs to one thread, and allocates nothing for a record once its buffers have grown.
package final class Filter {
    /// A record is so large that the filter could take many seconds for it.
    package struct TooCostly: Error, CustomStringConvertible {
        let offset: Int64

        package var description: String {
            "the record at offset \(offset) is too large for this filter; use a simpler one"
        }
    }

    private let condition: Condition
    private let search: TextPattern?
    /// The paths of its conditions; a ``RecordView`` must know them by their positions here.
    package let paths: [FieldPath]
    private let texts: Unescaper = Unescaper()
    private var stepsLeft: Int = 0
    /// The memory to reserve for its constants and its compiled patterns.
    package let byteCount: Int
    private let flat: FlatCondition

    /// The budget of one record, which bounds the time of matching.
    ///
    /// A pattern is charged the size of its program for each byte of text, which is RE2's worst case.
    package static var maxSteps: Int { 1 << 29 }

    /// Compiles a condition and a search text, either of which may be empty.
    ///
    /// `time` converts a quoted time to milliseconds.
    package init(
        _ text: String, search: String = "", time: @escaping (String) -> Int64?
    ) throws(FilterError) {
        var parser = RecordDialect(reader: try FilterReader(text), time: time)
        do { condition = try parser.filter() } catch let mistake as FilterError {
            throw mistake
        } catch {
            preconditionFailure("the dialect of records has thrown \(error)")
        }
        flat = FlatCondition(condition)
        paths = parser.paths
        byteCount = flat.byteCount + (search.isEmpty ? 0 : TextPattern.maxBytes)
        let reader = try FilterReader(search, maxBytes: FilterReader.maxTokenBytes)
        self.search =
            search.isEmpty ? nil : TextPattern(containing: Array(search.utf8), inAnyCase: true)
        guard search.isEmpty || self.search != nil else { throw reader.error("it is too long") }
    }

    /// Copies a filter, and replaces each of its paths with the one at the same position in `paths`.
    package init(_ filter: Filter, paths: [FieldPath]) {
        condition = filter.condition
        flat = filter.flat
        search = filter.search
        byteCount = filter.byteCount
        self.paths = paths
    }

    /// Whether it searches the text of all parts of a record.
    package var searches: Bool { search != nil }

    /// Returns the offsets and timestamps within which a partition's records can match; nil if no record can.
    package func bounds(in partition: Int32) -> RecordBounds? {
        condition.bounds(in: partition, paths.map(\.root))
    }

    /// Whether the path with this number is compared with a number, and whether with a quoted time.
    package func operands(of path: Int) -> (hasNumber: Bool, hasTime: Bool) {
        var all: [Literal] = []
        for case .order(path, _, _, let literals) in flat.nodes { all += flat.literals[literals] }
        return (
            all.contains { $0.number != nil }, all.contains { $0.instant ?? $0.timeOfDay != nil }
        )
    }

    /// Whether `matches`, `like` or `contains` is applied to the path with this number.
    package func hasPattern(for path: Int) -> Bool {
        flat.nodes.contains { if case .pattern(path, _) = $0 { true } else { false } }
    }

    /// The quoted texts and the patterns with which the path with this number is compared, as they were written.
    package func texts(of path: Int) -> [[UInt8]] {
        flat.nodes.flatMap { node -> [[UInt8]] in
            switch node {
            case .pattern(path, let pattern): [flat.patterns[pattern].text]
            case .order(path, _, _, let literals):
                flat.literals[literals].filter { $0.number == nil }.map(\.bytes)
            default: []
            }
        }
    }

    /// Whether the record meets the condition, and has the text.
    package func passes(_ record: borrowing RecordView) throws(TooCostly) -> Bool {
        stepsLeft = Self.maxSteps
        let passes = holds(flat.nodes.count - 1, for: record) && hasText(record)
        guard stepsLeft >= 0 else { throw TooCostly(offset: record.facts.offset) }
        return passes
    }

    private func holds(_ node: Int, for record: borrowing RecordView) -> Bool {
        switch flat.nodes[node] {
        case .all(let parts):
            for part in parts where !holds(part, for: record) { return false }
            return true
        case .any(let parts):
            for part in parts where holds(part, for: record) { return true }
            return false
        case .not(let inner): return !holds(inner, for: record)
        case .present(let path):
            return record.any(path, of: paths, for: .presence) { _, _ in true }
        case .pattern(let path, let pattern):
            return record.any(path, of: paths, for: .comparison) { text, _ in
                spend(flat.patterns[pattern].steps(for: text))
                    && flat.patterns[pattern].prefilter.occurs(in: text)
                    && flat.patterns[pattern].compiled.occurs(in: text)
            }
        case .order(let path, let use, let orders, let literals):
            return record.any(path, of: paths, for: use) {
                compares($0, $1, in: orders, with: literals)
            }
        }
    }

    private func compares(
        _ text: RawSpan, _ encoding: FieldEncoding, in orders: ClosedRange<Int>,
        with literals: Range<Int>
    ) -> Bool {
        let own: DecimalNumber? = DecimalNumber(text)
        guard literals.count > 1 else {
            return compares(text, own, encoding, in: orders, with: literals.lowerBound)
        }
        // Only `in` has several literals, so the question is whether one is equal.
        guard spend(text.byteCount) else { return false }
        let meaning: UInt64? =
            switch encoding {
            case .number(let value): flat.listed.hash(of: value)
            case .instant(let time), .timeOfDay(let time): flat.listed.hash(of: time)
            case .text, .json, .infinity, .stored: nil
            }
        let hashes: InlineArray<3, UInt64?> = [
            flat.listed.hash(of: text), own.map { flat.listed.hash(of: $0) }, meaning,
        ]
        for index in hashes.indices {
            guard let hash = hashes[index] else { continue }
            let isListed: Bool = flat.listed.contains(hash) {
                spend(1) && literals.contains($0)
                    && compares(text, own, encoding, in: orders, with: $0)
            }
            if isListed { return true }
        }
        return false
    }

    /// Compares a value, which is the number `own` if it is any, with one literal.
    private func compares(
        _ text: RawSpan, _ own: DecimalNumber?, _ encoding: FieldEncoding,
        in orders: ClosedRange<Int>, with position: Int
    ) -> Bool {
        guard spend(own == nil ? 1 : text.byteCount) else { return false }
        let literal: Literal = flat.literals[position]
        let order: Int? =
            switch (literal.number, encoding) {
            case (nil, _): Filter.order(of: text, encoding, to: literal)
            case (_, .stored(isNumber: false)): nil
            case (_, .infinity(let sign)): sign
            case (_, .number(let value)):
                literal.short.map { value < $0 ? -1 : value > $0 ? 1 : 0 }
            case (let number?, _): own?.order(to: number)
            }
        return order.map(orders.contains) ?? false
    }

    /// Compares a value with a quoted literal; identical text is always equal, even if it is more precise than the column.
    private static func order(of text: RawSpan, _ encoding: FieldEncoding, to literal: Literal)
        -> Int?
    {
        let order = unsafe text.compare(literal.bytes.span.bytes).signum()
        guard order != 0 else { return 0 }
        return switch encoding {
        case .instant(let own): literal.instant.map { Int((own - $0).signum()) } ?? order
        case .timeOfDay(let own): literal.timeOfDay.map { Int((own - $0).signum()) } ?? order
        case .stored, .number: nil
        case .text, .json, .infinity: order
        }
    }

    private func hasText(_ record: borrowing RecordView) -> Bool {
        guard let prefilter = search?.prefilter else { return true }
        return record.anyText { bytes in
            guard prefilter.occurs(in: bytes) || LiteralPrefilter.mayBeDisguised(in: bytes),
                let search
            else {
                return false
            }
            if occurs(search, in: bytes) { return true }
            return bytes.contains("\\") && texts.test(bytes) { occurs(search, in: $0) }
        }
    }

    private func occurs(_ pattern: TextPattern, in text: RawSpan) -> Bool {
        spend(pattern.steps(for: text)) && pattern.compiled.occurs(in: text)
    }

    private func spend(_ steps: Int) -> Bool {
        stepsLeft -= steps
        return stepsLeft >= 0
    }
}
