package import Arrow
import Fields
package import KafkaProtocol
package import LakeColumns
package import Parquet
package import SchemaFormats

/// The rows of one response: the columns of a topic's table, and metadata columns such as the kind of change.
///
/// A *narrow* page fills only the requested columns. It cannot report why a record is bad, so it accepts only valid records.
package final class RowPage {
    /// What a row means to a reader who keeps a copy of the table.
    package enum Change: String {
        case insert = "+I"
        case updateBefore = "-U"
        case updateAfter = "+U"
        case delete = "-D"
    }

    /// A narrow page has met a record that it cannot decode.
    package struct NeedsAllColumns: Error {}

    /// The columns that follow those of the table; the last is the index of the value that a lookup has found.
    package static let ownFields: [Field] = [
        Field(id: -1, name: "__change", type: .string, isRequired: true),
        Field(id: -2, name: "__change_offset", type: .long, isRequired: true),
        Field(id: -3, name: "__change_timestamp", type: .timestamptz),
        Field(id: -4, name: "__lookup", type: .int, isRequired: true),
    ]

    /// A page of a partition ends with the record that brings its rows to this size.
    package static let usualBytes: Int = 4 << 20

    /// The value of `__lookup` in the next rows.
    package var lookup: Int32 = 0
    private let table: TableColumns
    private let columns: [LeveledField]
    var rows: RowGroup
    private var writer: RowWriter
    let firstOwnLeaf: Int
    /// The minimum size of a row in Arrow, where a null takes as much room as a value.
    private let minArrowBytes: Int
    private let isNarrow: Bool
    /// Which of ``ownFields`` it fills.
    private let fills: (change: Bool, offset: Bool, timestamp: Bool, lookup: Bool)
    private var reserve: (Int) throws -> Void = { _ in }
    private var reservedBytes: Int = 0

    /// With `only`, the page fills just the columns with these ids, unless they include the raw value or the error column.
    package init(
        _ table: TableColumns, modes: ColumnModes, only ids: Set<Int>? = nil,
        _ supplier: (RecordPart) -> any TableSupplier
    ) {
        let fields: [Field] = table.fields + Self.ownFields
        let needsAll: Bool =
            ids?.isDisjoint(with: [RecordColumn.value.id, RecordColumn.error.id]) != true
        // A change event with a Debezium placeholder is a bad row. These columns identify it and repair the other half of its update.
        let forEvents: [Int] = [
            RecordColumn.partition.id, RecordColumn.offset.id, Self.ownFields[0].id,
        ]
        let wanted: Set<Int>? = needsAll ? nil : ids?.union(table.unwraps ? forEvents : [])
        let own: [Bool] = Self.ownFields.map { wanted?.contains($0.id) ?? true }
        self.table = table
        isNarrow = wanted != nil
        fills = (own[0], own[1], own[2], own[3])
        columns = LeveledField.all(of: fields)
        firstOwnLeaf = columns[fields.count - Self.ownFields.count].leaf
        let rows: RowGroup = RowGroup(fields: fields, only: wanted)
        let leaves: [Leaf] = rows.leaves
        minArrowBytes = rows.filledLeaves.reduce(0) { $0 + leaves[$1].type.slotBytes }
        self.rows = rows
        writer = RowWriter(table, modes: modes, only: wanted, supplier)
    }

    /// Removes all rows, and keeps the buffers and the compiled plans.
    ///
    /// `reserve` is told how much memory the page needs, before it grows and between longer steps; it may throw.
    package func begin(reserve: @escaping (Int) throws -> Void) {
        self.reserve = reserve
        reservedBytes = 0
        lookup = 0
        rows.removeAll()
    }

    /// The memory that the page holds until it is reused.
    package var memoryByteCount: Int { rows.memoryByteCount + writer.byteCount }

    package var isFull: Bool {
        rows.byteCount >= Self.usualBytes || rows.rowCount * minArrowBytes >= 2 * Self.usualBytes
    }

    /// Whether a record removes the row of its key; it throws like ``add(_:at:as:causedBy:)``.
    package func deletes(_ record: borrowing Record, at place: RowOrigin) throws -> Bool {
        guard record.key != nil else { return false }
        guard record.value != nil, table.unwraps else { return record.value == nil }
        try writer.prepare(record, at: place)
        return writer.event(record, at: place) == .delete
    }

    /// Only checks that the table has the columns of a record; it throws like ``add(_:at:as:causedBy:)``.
    package func check(_ record: borrowing Record, at place: RowOrigin) throws {
        try writer.prepare(record, at: place)
    }

    /// Adds the row of a record; `cause` is the record that has made the change.
    ///
    /// - Throws: `MissingColumns` if the table must first evolve, ``NeedsAllColumns``, or the error of a supplier or of `reserve`.
    package func add(
        _ record: borrowing Record, at place: RowOrigin, as change: Change,
        causedBy cause: RowOrigin
    ) throws {
        try writer.prepare(record, at: place)
        try fill(change, offset: cause.offset, microseconds: cause.microseconds)
        guard writer.append(record, at: place, to: &rows) || !isNarrow else {
            throw NeedsAllColumns()
        }
    }

    /// Where a row is in its topic.
    package struct Position: Hashable {
        package let partition: Int64
        package let offset: Int64

        package init(partition: Int64, offset: Int64) {
            self.partition = partition
            self.offset = offset
        }
    }

    /// Adds rows that have the table's columns as inserts, in the order of their offsets.
    ///
    /// With `found`, only the newest row among each lookup's candidate positions is added.
    package func add(
        stored: borrowing RowGroup, found: [(lookup: Int, positions: [Position])]? = nil
    ) throws {
        precondition(!isNarrow, "stored rows may be bad")
        let starts: RowStarts = RowStarts(of: stored)
        let offsets: [Int64] = stored.integers(of: column(.offset).leaf)
        var times: [Int64?] = offsets.map { _ in nil }
        stored.forEachValue(of: column(.timestamp).leaf) {
            times[$0] = $1.integer(at: 0, as: Int64.self).byteSwapped
        }
        var chosen: [(lookup: Int, row: Int)] = offsets.indices.sorted { offsets[$0] < offsets[$1] }
            .map { (0, $0) }
        if let found {
            let positions: [Position] = zip(stored.integers(of: column(.partition).leaf), offsets)
                .map(Position.init)
            let numbers: [Position: Int] = Dictionary(zip(positions, 0...), uniquingKeysWith: max)
            chosen = found.compactMap { lookup, candidates in
                candidates.compactMap { numbers[$0] }.max {
                    (times[$0] ?? -1, positions[$0].partition) < (
                        times[$1] ?? -1, positions[$1].partition
                    )
                }.map { (lookup, $0) }
            }
        }
        for (number, row) in chosen {
            lookup = Int32(number)
            try fill(.insert, offset: offsets[row], microseconds: times[row])
            rows.append(leaves: 0..<firstOwnLeaf, ofRow: row, in: stored, starts, to: 0)
            rows.endRow()
        }
    }

    private func fill(_ change: Change, offset: Int64, microseconds: Int64?) throws {
        if rows.byteCount > reservedBytes {
            reservedBytes = rows.byteCount + rows.byteCount / 4 + 16384
            // The rows, Arrow's buffers and the answer exist at the same time.
            try reserve(3 * reservedBytes)
        }
        if fills.change {
            let sign = change.rawValue.utf8
            unsafe rows.append(sign.span.bytes, to: firstOwnLeaf)
        }
        if fills.offset { rows.append(offset, to: firstOwnLeaf + 1) }
        if fills.timestamp, let microseconds {
            rows.append(microseconds, to: firstOwnLeaf + 2)
        } else if fills.timestamp {
            rows.appendNull(to: firstOwnLeaf + 2..<firstOwnLeaf + 3)
        }
        if fills.lookup { rows.append(lookup, to: firstOwnLeaf + 3) }
    }

    func column(_ own: RecordColumn) -> LeveledField {
        guard let found = columns.last(where: { $0.field.id == own.id }) else {
            preconditionFailure("a table lacks \(own)")
        }
        return found
    }

    // MARK: Reading

    /// A row whose columns do not hold its record.
    package struct BadRow {
        package let index: Int
        package let partition: Int64
        package let offset: Int64
        package let reason: String
    }

    /// The rows that lack a value in the columns with these ids, as when a record is damaged or names no schema of the table.
    package func badRows(in used: Set<Int>) throws -> [BadRow] {
        var reasons: [Int: String] = table.unwraps ? unavailableValues(in: used) : [:]
        guard !isNarrow else { return badRows(reasons) }
        let parts: [RecordPart] = RecordPart.allCases.filter {
            table[$0].contains { used.contains($0.id) }
        }
        for part in parts {
            let raw: ColumnFilter = .isNull(column(part == .key ? .key : .value), false)
            guard try results(of: raw).contains(true) else { continue }
            let ids: Set<Int> = Set(
                table[part].map(\.id) + (part == .key ? [] : [RecordColumn.schemaID.id]))
            let isBare: ColumnFilter = .all(
                [raw] + columns.filter { ids.contains($0.field.id) }.map { .isNull($0, true) })
            for (row, result) in try results(of: isBare).enumerated() where result {
                reasons[row] = "\(part.rawValue): it names no schema of the topic"
            }
        }
        rows.forEachValue(of: column(.error).leaf) { row, text in
            let reason: String = String(decoding: text.array, as: UTF8.self)
            if reasons[row] != nil || parts.contains(.value) && reason.hasPrefix("value") {
                reasons[row] = reason
            }
        }
        return badRows(reasons)
    }

    /// Describes bad rows, given the reason for each row index.
    package func badRows(_ reasons: [Int: String]) -> [BadRow] {
        guard !reasons.isEmpty else { return [] }
        let partitions: [Int64] = rows.integers(of: column(.partition).leaf)
        let offsets: [Int64] = rows.integers(of: column(.offset).leaf)
        return reasons.sorted { $0.key < $1.key }.map {
            BadRow(index: $0, partition: partitions[$0], offset: offsets[$0], reason: $1)
        }
    }

    /// Finds the rows with a Debezium placeholder in a used column; only an upsert table could fill it from the previous row.
    private func unavailableValues(in used: Set<Int>) -> [Int: String] {
        let starts: RowStarts = RowStarts(of: rows)
        let placeholders: [[UInt8]] = table.placeholders
        var reasons: [Int: String] = [:]
        for column in columns where used.contains(column.field.id) {
            for row in 0..<rows.rowCount
            where rows.has(oneOf: placeholders, in: column.leaf, ofRow: row, starts) {
                reasons[row] =
                    "Debezium has sent no value for \(column.field.name), because the source table lacks REPLICA IDENTITY FULL"
            }
        }
        return reasons
    }

    /// Returns an Arrow stream with the writer's columns of the rows that meet a filter.
    package func stream(
        by arrow: inout ArrowWriter, where filter: ColumnFilter, without skipped: [BadRow]
    ) throws -> [UInt8] {
        let isChosen: [Bool] = try choose(where: filter, without: skipped)
        // A struct can be chosen together with its fields, so the stream may be many times the rows.
        var byteCount: Int = rows.byteCount + 2 * arrowBytes(of: arrow.columns)
        try reserve(byteCount)
        let own: Set<Int> = Set(
            (table[.key] + table[.value]).filter { $0.kind == .variant }.map(\.id))
        var reserved: Int = byteCount
        return try arrow.stream(of: rows, where: isChosen) { [reserve] id, metadata, value in
            let text: String = Variant(metadata: metadata, value: value).text(
                isOwn: own.contains(id))
            byteCount += 2 * text.utf8.count
            if byteCount > reserved {
                reserved = byteCount + byteCount / 4
                try reserve(reserved)
            }
            return Array(text.utf8)
        }
    }

    /// Returns the first `limit` of those rows as a JSON array, in which each row is an array.
    package func json(
        of chosen: [LeveledField], where filter: ColumnFilter, without skipped: [BadRow],
        limit: Int,
        showsVariants: Bool
    ) throws -> [UInt8] {
        let isChosen: [Bool] = try choose(where: filter, without: skipped)
        let end: Int? = isChosen.indices.lazy.filter { isChosen[$0] }.dropFirst(
            min(limit, isChosen.count)
        ).first
        var writer: JSONRowWriter = JSONRowWriter(
            of: table, where: Array(isChosen.prefix(end ?? isChosen.count)),
            showsVariants: showsVariants)
        for column in chosen {
            try writer.add(column, of: rows) { try reserve(rows.byteCount + $0) }
        }
        return writer.joined()
    }

    /// The offset of a row, and whether the row meets a filter.
    package typealias Place = (offset: Int64, isMatch: Bool)

    /// Returns the places of all rows.
    package func places(where filter: ColumnFilter, without skipped: [BadRow]) throws -> [Place] {
        zip(rows.integers(of: column(.offset).leaf), try choose(where: filter, without: skipped))
            .map { ($0, $1) }
    }

    private func choose(where filter: ColumnFilter, without skipped: [BadRow]) throws -> [Bool] {
        var isChosen: [Bool] = try results(of: filter)
        for row in skipped { isChosen[row.index] = false }
        repairUpdates(without: Set(skipped.map(\.index)))
        return isChosen
    }

    /// Calls `body` with the bytes of each value of a plain column that is not null.
    package func forEachValue(of column: LeveledField, _ body: (RawSpan) -> Void) {
        rows.forEachValue(of: column.leaf) { body($1) }
    }

    /// Returns for each row whether it meets a filter.
    package func results(of filter: ColumnFilter) throws -> [Bool] {
        let byteCount: Int = 3 * reservedBytes + filter.byteCount
        return try filter.results(in: rows) { try reserve(byteCount) }
    }

    /// Estimates the size of these columns in Arrow, over all rows.
    private func arrowBytes(of chosen: [LeveledField]) -> Int {
        var total: Int = 0
        for column in chosen {
            let children: [LeveledField] = column.children
            let slotBytes: Int = column.field.type.slotBytes
            total += arrowBytes(of: children)
            rows.withEntries(of: column.leaf) { levels, values in
                let count: Int = levels.byteCount / 2
                total += count * slotBytes + count / 8
                if children.isEmpty, values.width == 0 { total += values.bytes.byteCount }
            }
        }
        return total
    }
}

extension ColumnType {
    /// The bytes that one value of this type takes in an Arrow array, without variable-length data.
    fileprivate var slotBytes: Int {
        switch self {
        case .struct, .boolean: 0
        case .int, .date, .float, .string, .binary, .variant, .list, .map: 4
        case .long, .double, .timestamp, .timestamptz: 8
        case .decimal: 16
        }
    }
}
