import Arrow
import ClusterMetadata
import Fields
import LakeColumns
import Parquet
import RowPages
import SchemaFormats

/// A ``RowQuery`` whose names are resolved for one version of a table's columns; it filters pages and writes them as Arrow.
final class SelectedColumns {
    /// The columns that a page must fill for it; nil for all.
    let neededIDs: Set<Int>?
    private let columns: TableColumns
    private let extra: [String]
    /// The paths to the columns and fields of the answer, and to those of the filter.
    private let shown: [[LeveledField]]
    private let tested: [[LeveledField]]
    private let filter: ColumnFilter
    private let hasMasks: Bool
    private let splits: SplitColumns
    private let twins: [(key: Column, value: Column)]
    /// The columns of the primary key that a row takes from its key if its value lacks them.
    private let omissible: [(key: Column, value: Column)]
    private let policy: RowQuery.BadRecords
    private var arrow: ArrowWriter

    init(
        of table: OpenTable, _ chosen: [LeveledField], extra: [String], shown: [[LeveledField]],
        _ filter: ColumnFilter, tested: [[LeveledField]], masked: Set<Int>, _ splits: SplitColumns
    ) {
        let ids: Set<Int> = Set((shown + tested).joined().map(\.field.id))
        columns = table.columns
        self.extra = extra
        self.shown = shown
        self.tested = tested
        self.filter = filter
        self.splits = splits
        hasMasks = !table.masks.isEmpty
        twins = table.repeatedKeyFields.filter {
            ids.contains($0.key.id) && !masked.contains($0.value.id)
                && table.query.twins.contains(ColumnName(steps: [$0.value.name]))
        }
        let keyIDs: [Int] = table.columns[.key].map(\.id)
        omissible = table.omissibleKeyFields.filter {
            ids.contains($0.value.id) && masked.isDisjoint(with: keyIDs)
        }
        // A caller who gets `__error` can tell a bad row from one with nulls. Any other could not.
        policy =
            table.query.badRecords
            ?? (chosen.contains { $0.field.id == RecordColumn.error.id } ? .keep : .fail)
        arrow = ArrowWriter(
            chosen,
            texts: table.query.showsVariants
                ? (table.columns[.key] + table.columns[.value]).variantIDs : [])
        // A star stands for the columns that the records turn out to have too.
        let isOpen: Bool =
            table.query.columns?.contains(where: \.isStar) == true && columns[.value].isEmpty
        let sources: [Int] = twins.map(\.value.id) + omissible.flatMap { keyIDs + [$0.key.id] }
        neededIDs = isOpen || !columns.splitFields.isEmpty ? nil : ids.union(sources)
    }

    /// About its memory.
    var byteCount: Int {
        OpenTable.columnBytes * (columns[.value].leafCount + columns[.key].leafCount)
            + filter.byteCount + arrow.memoryByteCount
    }

    /// Whether it holds for a later call with the same query; what a mask hides is worked out for each call.
    func fits(_ table: OpenTable, extra: [String]) -> Bool {
        !hasMasks && extra == self.extra && columns == table.columns
    }

    func answer(_ page: RowPage, of table: OpenTable) throws -> EncodedRows {
        func name(of row: RowPage.BadRow) -> String {
            "the record at offset \(row.offset) of partition \(row.partition) of \(table.topic.name)"
        }
        var bad: [RowPage.BadRow] =
            policy == .keep
            ? [] : try page.badRows(in: Set((shown + tested).map { $0[0].field.id }))
        if let first = bad.first, policy == .fail {
            throw TableReadError(
                .badData,
                "\(name(of: first)) cannot be decoded" + (hasMasks ? "" : ": \(first.reason)"),
                advice: "With badRecords=skip, such records are left out and counted.")
        }
        // A caller who reads a field of the key in place of the value's column relies on the two being equal.
        if !twins.isEmpty, let name = table.joinTwins(twins, in: page) {
            throw TableReadError(
                .conflict,
                "the key and the value of a record of \(table.topic.name) have different values in their fields \(name)",
                advice: "Plan the query again; it then has a column for each.")
        }
        if !omissible.isEmpty { table.fillFromKey(omissible, in: page) }
        var misfits: [Int: String] = try splits.fill(tested, in: page)
        let unshown: [Int: String] = try splits.fill(shown, in: page)
        if !unshown.isEmpty {
            let passes: [Bool] = try page.results(of: filter)
            misfits.merge(unshown.filter { passes[$0.key] }) { first, _ in first }
        }
        for row in bad { misfits[row.index] = nil }
        if let first = page.badRows(misfits).first, policy != .skip {
            throw TableReadError(
                .badData, "\(name(of: first)) \(first.reason)",
                advice: "The type of that field has changed. Ask for both columns.")
        }
        bad += page.badRows(misfits)
        guard table.query.format != .places else {
            return EncodedRows(
                bytes: [], places: try page.places(where: filter, without: bad),
                skippedCount: bad.count, warning: table.warning)
        }
        guard case .json(let limit) = table.query.format else {
            return EncodedRows(
                bytes: try page.stream(by: &arrow, where: filter, without: bad),
                skippedCount: bad.count, warning: table.warning)
        }
        return EncodedRows(
            bytes: try page.json(
                of: arrow.columns, where: filter, without: bad, limit: limit,
                showsVariants: table.query.showsVariants),
            namesInJSON: arrow.columns.map(\.field.name), skippedCount: bad.count,
            warning: table.warning)
    }
}

extension [Column] {
    /// The ids of the Variants among them, at any depth.
    fileprivate var variantIDs: Set<Int> {
        Set(flatMap { $0.isVariant ? [$0.id] : $0.parts.variantIDs })
    }
}
