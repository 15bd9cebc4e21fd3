import Arrow
import ClusterMetadata
import Fields
import Filtering
import KafkaProtocol
import LakeColumns
import Parquet
import RowPages
import SchemaFormats
import Security

/// The columns and the filter that a call asks for, among those that its table has at the moment.
///
/// Every name, in `columns`, `filter` or `by`, is resolved by one function, which refuses masked columns. A filter on
/// such a column would otherwise reveal its values by the rows that pass.
final class RowSelection {
    private struct UnknownColumn: Error {
        let name: String
    }

    /// The columns of the table or the fields of a struct, by their names and by those that schemas have given them.
    private struct Level {
        private(set) var members: [ExactName: (placed: LeveledField, parts: [Column])] = [:]

        init(_ fields: [LeveledField], _ known: [Column]) {
            let byID: [Int: Column] = known.byID
            for placed in fields.reversed() {
                guard let column = byID[placed.field.id] else { continue }
                for name in column.sourceNames {
                    members[ExactName(name)] = (placed, column.parts)
                }
            }
            // These come last, so a column's own name wins over another one's name in a schema.
            for placed in fields {
                members[ExactName(placed.field.name)] = (placed, byID[placed.field.id]?.parts ?? [])
            }
        }
    }

    private let table: OpenTable
    private let top: Level
    /// By the id of a struct, its fields.
    private var inner: [Int: Level] = [:]
    /// The ids of the masked columns.
    private let masked: Set<Int>
    /// The paths to the columns and fields that were asked for.
    private var used: [[LeveledField]] = []

    /// Only a call that shows no rows may ignore masks.
    init(of table: OpenTable, ignoringMasks: Bool = false) throws {
        self.table = table
        let dropped: Set<Int> = table.droppedIDs
        top = Level(
            LeveledField.all(of: table.columns.fields + RowPage.ownFields).filter {
                !dropped.contains($0.field.id)
            },
            table.columns[.value] + table.columns[.key])
        masked = ignoringMasks ? [] : try MaskedColumns(of: table).ids
    }

    /// Calls `body`, and again after a ``TableSample`` if it names a column that this broker has not met yet.
    static func learningColumns<Result>(of table: OpenTable, _ body: () throws -> Result) throws
        -> Result
    {
        do { return try body() } catch is UnknownColumn {}
        try table.call.requireThread()
        let logs: [Range<Offset>] = try table.logRanges()
        _ = try TableSample(of: table, logs)
        let isComplete: Bool = try table.learnSchemas(in: logs)
        do { return try body() } catch let unknown as UnknownColumn {
            guard isComplete else {
                throw TableReadError(
                    .unavailable,
                    "no record of topic \(table.topic.name) that this broker has read so far has a column \(unknown.name.prefix(200))",
                    advice: "Try again.")
            }
            throw TableReadError(
                .invalidRequest,
                "topic \(table.topic.name) has no column \(unknown.name.prefix(200))",
                advice: "GET /api/v1/topics/\(table.topic.name)/table lists its columns.")
        }
    }

    /// Answers with the rows that `fill` adds to a page; without the parameter `columns`, `extra` follow the table's.
    static func answer(of table: OpenTable, extra: [String], _ fill: (RowPage) throws -> Void)
        throws -> EncodedRows
    {
        if let (selection, page) = try reading(of: table, extra: extra) {
            do {
                table.begin(page)
                try fill(page)
                return try selection.answer(page, of: table)
            } catch is RowPage.NeedsAllColumns {
                // The whole page tells what is wrong.
            } catch is MissingColumns {
                table.plan.reading = nil
            }
        }
        try table.call.requireThread()
        return try learningColumns(of: table) {
            // Filling can add columns, which moves the leaves. So the names are resolved afterwards.
            let page: RowPage = try table.page(fill)
            return try RowSelection(of: table).selected(extra: extra).answer(page, of: table)
        }
    }

    /// Returns the selection and the page of the table's plan; nil if the present columns cannot answer the query.
    private static func reading(of table: OpenTable, extra: [String]) throws -> (
        SelectedColumns, RowPage
    )? {
        guard !table.readsStoredRows else { return nil }
        if let reading = table.plan.reading, reading.selection.fits(table, extra: extra) {
            return reading
        }
        try table.call.requireThread()
        table.plan.reading = (try? RowSelection(of: table).selected(extra: extra)).map {
            ($0, RowPage(table.columns, modes: table.modes, only: $0.neededIDs, table.supplier))
        }
        return table.plan.reading
    }

    /// Returns the name that the table's description has for a column, unless it is masked.
    func ownName(of name: ColumnName) throws -> String {
        try path(to: name).map(\.field.name).joined(separator: ".")
    }

    /// Finds a column or a field of a struct, unless it is masked, and gives it the name by which it was asked for.
    private func column(_ name: ColumnName) throws -> LeveledField {
        let path: [LeveledField] = try path(to: name)
        var found: LeveledField = path[path.count - 1]
        found.field.name = name.description
        return found
    }

    private func path(to name: ColumnName) throws -> [LeveledField] {
        guard let path = name.readings.lazy.compactMap(path(along:)).first else {
            throw UnknownColumn(name: name.description)
        }
        guard !masked.contains(path[0].field.id) else {
            throw TableReadError(
                .masked, "strom.api.masked.fields applies to the column \(path[0].field.name)")
        }
        used.append(path)
        return path
    }

    private func path(along steps: [String]) -> [LeveledField]? {
        guard var found = top.members[ExactName(steps[0])] else { return nil }
        var path: [LeveledField] = [found.placed]
        for step in steps.dropFirst() {
            guard case .struct = found.placed.field.type else { return nil }
            let level: Level =
                inner[found.placed.field.id] ?? Level(found.placed.children, found.parts)
            inner[found.placed.field.id] = level
            guard let next = level.members[ExactName(step)] else { return nil }
            found = next
            path.append(next.placed)
        }
        return path
    }

    private func chosen(extra: [String]) throws -> [LeveledField] {
        let hidden: Set<Int> = masked.union(table.droppedIDs)
        let names: [ColumnName] =
            table.query.columns ?? (table.query.format == .arrow ? nil : rowNames())
            ?? (table.columns.fields.filter { !hidden.contains($0.id) }.map(\.name) + extra)
            .map { ColumnName(steps: [$0]) }
        let chosen: [LeveledField] = try names.flatMap { name in
            name.isStar ? table.valueColumns.map { ColumnName(steps: [$0.name]) } : [name]
        }.map(column)
        let ids: [Int] = chosen.map(\.field.id)
        guard Set(ids).count == ids.count else { throw RowQuery.repetition }
        return chosen
    }

    /// The columns of the key that the value does not repeat, and then those of the value, unless they are masked.
    private func rowNames() -> [ColumnName] {
        let twins: Set<Int> = Set(table.twins.map(\.key.id))
        let values: [String] = table.valueColumns.map(\.name)
        var key: [String] =
            table.isKeyed
            ? table.keyColumns.filter { !twins.contains($0.column.id) }.map(\.name) : []
        if table.isKeyed ? table.keyColumns.isEmpty : values.isEmpty { key = ["__key"] }
        let names: [ColumnName] =
            key.flatMap(ColumnName.list)
            + (values.isEmpty ? ["__value"] : values).map { ColumnName(steps: [$0]) }
        return names.filter { name in
            name.readings.lazy.compactMap(path(along:)).first.map {
                !masked.contains($0[0].field.id)
            } ?? false
        }
    }

    /// Parses the call's filter.
    func filter() throws -> ColumnFilter {
        do { return try ColumnFilter(table.query.filter, find: column) } catch let error
            as FilterError
        {
            throw TableReadError(inFilter: error)
        }
    }

    /// The filter of a call, and the ids of the top-level columns that it shows or tests.
    typealias Resolved = (filter: ColumnFilter, usedIDs: Set<Int>)

    func resolved() throws -> Resolved {
        _ = try chosen(extra: [])
        let filter: ColumnFilter = try filter()
        return (filter, Set(used.map { $0[0].field.id }))
    }

    /// Returns the test of which files of the lake table can matter to the call.
    func fileFilter() throws -> FileFilter {
        let query: Resolved = try resolved()
        return try FileFilter(query.filter, usedIDs: query.usedIDs, of: table)
    }

    private func selected(extra: [String]) throws -> SelectedColumns {
        let chosen: [LeveledField] = try chosen(extra: extra)
        let shown: [[LeveledField]] = exchange(&used, with: [])
        let filter: ColumnFilter = try filter()
        return SelectedColumns(
            of: table, chosen, extra: extra, shown: shown, filter, tested: used, masked: masked,
            SplitColumns(of: table.columns, masked: masked, find: path(along:)))
    }
}

extension [Column] {
    var byID: [Int: Column] { Dictionary(map { ($0.id, $0) }) { first, _ in first } }
}
