package import Encoding

/// A column of a source table, as a change event describes it.
package struct SourceColumn: Equatable, Sendable {
    /// The position of the table's column that it fills.
    let index: Int
    /// Grows when a change of its type rounds its values: from `double` to `float`, or to a longer unit of time.
    let coarseness: Int
}

extension SourceColumn {
    init(_ field: SourceField) {
        self.init(index: field.column, coarseness: field.kind == .float ? 2 : field.step.unit)
    }
}

/// When a source table has had which columns, by the timestamps of its change events.
///
/// Some changes of a table lead to no new column, and even to a schema that it has had before: a column that is dropped
/// and added again, or a type that rounds. Only the order of the events shows them, so ``AlteredColumns`` cannot. Each leader notes
/// the layouts of its round, and the committer merges those. The partitions of a topic have one connector, so their
/// timestamps can be compared.
package struct SourceLayouts: Sendable {
    private struct Span {
        let columns: [SourceColumn]
        /// In microseconds, which keep the order of a partition's events within a millisecond.
        var times: ClosedRange<Int64>

        var indexes: [Int] { columns.map(\.index) }
    }

    /// The columns whose older values the source has changed, and how often that was found.
    package private(set) var names: [String]
    package private(set) var count: Int64
    private var spans: [Span]
    /// The table's columns before this position were in spans that it no longer has.
    private var forgottenCount: Int
    /// The span and the time of the partition's last event.
    private var last: (span: Int, time: Int64)?

    /// The table's metadata stores the spans, so it keeps only the newest.
    private static let maxSpans: Int = 16

    /// Reads what `json` gives.
    package init(_ json: JSON? = nil) {
        names = json?["names"]?.items?.compactMap(\.string) ?? []
        count = json?["count"]?.integer ?? 0
        forgottenCount = Int(json?["forgotten"]?.integer ?? 0)
        spans = (json?["spans"]?.items ?? []).compactMap { item in
            let numbers: [Int64] = item.items?.compactMap(\.integer) ?? []
            guard numbers.count >= 2, numbers[0] <= numbers[1] else { return nil }
            let columns: [SourceColumn] = stride(from: 2, to: numbers.count - 1, by: 2).map {
                SourceColumn(index: Int(numbers[$0]), coarseness: Int(numbers[$0 + 1]))
            }
            return Span(columns: columns, times: numbers[0]...numbers[1])
        }
    }

    package var json: JSON {
        let items: [JSON] = spans.map { span in
            let columns: [JSON] = span.columns.flatMap { [JSON($0.index), JSON($0.coarseness)] }
            return .array([.int(span.times.lowerBound), .int(span.times.upperBound)] + columns)
        }
        return .object([
            ("names", .array(names.map(JSON.string))), ("count", .int(count)),
            ("spans", .array(items)), ("forgotten", JSON(forgottenCount)),
        ])
    }

    /// Must be called before the first event of each partition.
    package mutating func beginPartition() { last = nil }

    /// Notes the partition's next event.
    package mutating func note(_ columns: [SourceColumn], atMicroseconds time: Int64) {
        let isSame: Bool = last.map { spans[$0.span].columns == columns } ?? false
        let time: Int64 = max(time, last.map { $0.time + (isSame ? 0 : 1) } ?? time)
        last = (add(Span(columns: columns, times: time...time)), time)
    }

    /// Adds the layouts of a round, and notes the columns that they show to be altered.
    package mutating func merge(_ round: SourceLayouts, in table: [Column]) {
        for span in round.spans { _ = add(span) }
        spans.sort { $0.times.lowerBound < $1.times.lowerBound }
        let found: [Int] = (returned + zip(spans, spans.dropFirst()).flatMap(Self.altered)).filter(
            table.indices.contains)
        forget(spans.dropLast(Self.maxSpans))
        spans = spans.suffix(Self.maxSpans)
        guard !found.isEmpty,
            let newest = spans.max(by: { $0.times.upperBound < $1.times.upperBound })
        else { return }
        for name in found.sorted().map({ table[$0].name }) {
            names = names.filter { $0 != name } + [name]
        }
        count += 1
        // The same finding must not count twice.
        forget(spans[...])
        spans = [
            Span(columns: newest.columns, times: newest.times.upperBound...newest.times.upperBound)
        ]
    }

    private mutating func forget(_ old: ArraySlice<Span>) {
        forgottenCount = old.flatMap(\.indexes).reduce(forgottenCount) { max($0, $1 + 1) }
    }

    private mutating func add(_ span: Span) -> Int {
        guard let index = spans.lastIndex(where: { $0.columns == span.columns }) else {
            spans.append(span)
            return spans.count - 1
        }
        let known: ClosedRange<Int64> = spans[index].times
        spans[index].times =
            min(
                known.lowerBound, span.times.lowerBound)...max(
                known.upperBound, span.times.upperBound)
        return index
    }

    /// The columns that an event lacks, although an earlier and a later one have them.
    private var returned: [Int] {
        let sets: [Set<Int>] = spans.map { Set($0.indexes) }
        return Set(sets.joined()).filter { column in
            var present: [Int64] = column < forgottenCount ? [.min] : []
            var absent: [Int64] = []
            for (span, set) in zip(spans, sets) {
                let ends: [Int64] = [span.times.lowerBound, span.times.upperBound]
                if set.contains(column) { present += ends } else { absent += ends }
            }
            return absent.contains { present.min() ?? .max < $0 && $0 < present.max() ?? .min }
        }.sorted()
    }

    /// The columns that have come while others went, have moved behind others, or round their values.
    private static func altered(from older: Span, to newer: Span) -> [Int] {
        let places: [Int: Int] = Dictionary(zip(older.indexes, 0...)) { first, _ in first }
        let hasLost: Bool = !Set(older.indexes).isSubset(of: newer.indexes)
        var highest: Int = -1
        return newer.columns.filter { column in
            guard let place = places[column.index] else { return hasLost }
            highest = max(highest, place)
            return place < highest || column.coarseness > older.columns[place].coarseness
        }.map(\.index)
    }
}
