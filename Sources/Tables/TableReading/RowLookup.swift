import Avro
import ClusterMetadata
import Configuration
import Encoding
import Fields
import KafkaMessages
import KeyLookups
import RecordText
import RowPages
import SchemaCore
import ServiceMessages

/// Looks up the current rows for a batch of typed keys, or of values of an indexed column.
///
/// An engine knows the values of columns, while the index knows the keys of records. So the values are first serialized
/// as the topic's keys are. A value can find no row or several, so each row has the position of its value in
/// `__lookup`. A key without a row in the log is then looked for in the lake table (``LakeOnlyRows``).
final class RowLookup {
    private let table: OpenTable
    private let question: KeyQuestion
    private var found: [(index: Int, key: [UInt8], hit: LookUpKeysResponse.Hits)] = []
    private var foundBytes: Int = 0
    private var missed: [LakeOnlyRows.Wanted] = []
    /// Adds the rows that only the lake table has; nil if there are none.
    private var addStoredRows: ((RowPage) throws -> Void)?

    init(_ table: OpenTable, _ question: KeyQuestion) throws {
        // Reading the lake, and finding out what a mask hides, can wait for others.
        if table.lakeTable != nil || !table.masks.isEmpty { try table.call.requireThread() }
        self.question = question
        self.table = table
    }

    /// Guesses that this broker has the newest schemas, and searches again if it turns out otherwise.
    ///
    /// So the registry's leader is asked once, after the search, and not before it too.
    func answer() throws -> EncodedRows {
        var guess: TablePlan.Origin?
        do {
            try table.loadColumns(mayLag: true)
            guess = table.plan.origin
            try search()
        } catch {
            try table.loadColumns()
            guard table.plan.origin != guess else { throw error }
            guess = nil
        }
        if table.plan.origin != guess {
            (found, foundBytes, missed, table.warning) = ([], 0, [], nil)
            try table.loadColumns()
            try search()
        }
        return try RowSelection.answer(of: table, extra: ["__lookup"]) { page in
            for (index, key, hit) in found {
                page.lookup = Int32(index)
                try hit.show(key: key, in: hit.partition) { try page.addCurrent($0, at: $1) }
            }
            try addStoredRows?(page)
        }
    }

    private func search() throws {
        // A lookup would reveal whether a masked key exists.
        if !table.masks.isEmpty { _ = try RowSelection(of: table).ownName(of: ColumnName("__key")) }
        let names: [String] = try question.names(in: table)
        // A list with a null finds nothing.
        let wanted = question.values.enumerated().filter { _, values in
            !values.contains { if case .null = $0 { true } else { false } }
        }
        let finder: KeyFinder = KeyFinder(in: table, seesAllWrites: true)
        found.reserveCapacity(wanted.count)
        if table.isWholeKey(names) {
            try finder.findAtLeaders(wanted, by: names, keep)
        } else if let indexed = table.indexedColumns.first(where: { [$0.name] == names }) {
            guard try LakeOnlyRows(of: table) == nil else {
                throw TableReadError(
                    .conflict,
                    "the index of topic \(table.topic.name) lacks the rows that only its lake table still has",
                    advice:
                        "Look up the whole key, or give the topic cleanup.policy=compact before retention deletes rows."
                )
            }
            try finder.reader.find(
                wanted.map { $0.element[0].spelled(as: indexed.column.kind).plainText },
                in: indexed.field.name
            ) {
                try keep(wanted[$0].offset, $1)
            }
            if finder.reader.undecodableCount > 0 {
                let problem: String =
                    "topic \(table.topic.name) has rows that cannot be decoded, which a search by a column does not find"
                guard table.query.badRecords ?? .fail != .fail else {
                    throw TableReadError(
                        .badData, problem, advice: "With badRecords=skip, such rows are left out.")
                }
                table.warning = problem
            }
        } else {
            throw TableReadError(
                .conflict,
                "topic \(table.topic.name) has no index on \(names.joined(separator: ", "))",
                advice: "Look up its whole key, or one column that its setting strom.index names.")
        }
        let diverged: DivergedKeys = table.configuration.definition.state.divergedKeys
        let lakeOnly: LakeOnlyRows? =
            missed.isEmpty && diverged.isEmpty ? nil : try LakeOnlyRows(of: table)
        if lakeOnly != nil, !diverged.isEmpty {
            table.warning =
                "\(diverged.problem(of: table.topic.name)), so its lake table may have a newer row than a lookup finds"
        }
        let stored = try lakeOnly?.find(missed, among: question.values, by: names) ?? []
        // The records that were found may have schemas that are newer than the first load.
        try table.loadColumns(likeSnapshot: !stored.isEmpty)
        addStoredRows = stored.isEmpty ? nil : { try lakeOnly?.add(stored, to: $0) }
    }

    private func keep(_ index: Int, _ result: FoundKey) throws {
        if result.hits.allSatisfy({ $0.body.isEmpty }) { missed.append((index, result.hits)) }
        guard let hit = result.current, try table.isRow(at: hit.offset, of: hit.partition) else {
            return
        }
        if hit.isAmbiguous {
            table.warning =
                "topic \(table.topic.name) has keys of several types with equal fields, and a lookup finds only the newest"
        }
        foundBytes += 256 + hit.body.count + (hit.key ?? result.key).count
        try table.memory.need(foundBytes, for: .record)
        found.append((index, hit.key ?? result.key, hit))
    }
}

extension JSON {
    /// A number of an Arrow column as indexes know it: a date or a time as text, and a float with its shortest digits.
    func spelled(as kind: Column.Kind) -> JSON {
        if kind == .float, let number = Float(text), number.isFinite {
            return .decimal("\(number)")
        }
        guard let integer, let unit = kind.unit, kind != .date || integer.magnitude < 1 << 31 else {
            return self
        }
        let isTimeOfDay: Bool = [.timeMillis, .timeMicros, .timeNanos].contains(kind)
        let format: TimeFormat =
            kind == .date
            ? .date : unit == 1000 && !isTimeOfDay ? .timestampMicros : .timestampNanos
        var writer: JSONWriter = JSONWriter()
        format.write(
            isTimeOfDay ? Int64(clamping: Int128(integer) * Int128(unit)) : integer, to: &writer)
        guard let time = JSON(reading: Array(writer.text.utf8))?.string else { return self }
        return .string(
            isTimeOfDay && time.hasPrefix("1970-01-01T")
                ? String(time.dropFirst(11).dropLast()) : time)
    }
}
