import Encoding
package import Fields
package import KafkaProtocol
package import Parquet
package import SchemaFormats

/// Where and when a record is in its topic.
package struct RowOrigin: Equatable, Sendable {
    package let partition: Int32
    package let leaderEpoch: Int32
    package let offset: Int64
    /// In milliseconds since 1970; below zero for none.
    package let timestamp: Int64

    package init(partition: Int32, leaderEpoch: Int32, offset: Int64, timestamp: Int64) {
        self.partition = partition
        self.leaderEpoch = leaderEpoch
        self.offset = offset
        self.timestamp = timestamp
    }

    /// The place of a record of a batch.
    package init(of record: borrowing Record, in batch: RecordBatchHeader, partition: Int32) {
        self.init(
            partition: partition, leaderEpoch: batch.leaderEpoch.rawValue,
            offset: batch.baseOffset.advanced(by: record.offsetDelta).rawValue,
            timestamp: batch.timestamp(ofDelta: record.timestampDelta))
    }

    /// Nil if there is no timestamp, or it lies beyond the year 9999.
    package var microseconds: Int64? {
        timestamp >= 0 && timestamp < 253_402_300_800_000 ? timestamp &* 1_000 : nil
    }
}

/// Converts the records of a topic to rows of its table: one row for each record, whatever its bytes.
///
/// A record that cannot be decoded still becomes a row, with its raw bytes and the reason.
///
/// For each record, call ``prepare(_:at:)``. Then
/// optionally call ``value(ofField:in:at:)``, and finally ``append(_:at:to:)``. A writer asks only once
/// for the versions of a subject, so use a new one for each round.
package struct RowWriter: ~Copyable {
    /// The kind of change that a record represents in a table that unwraps change events.
    package enum Event {
        case delete
        /// The source table was truncated; the event becomes a bad row, for the readers that cannot apply it.
        case truncation
        case other
    }

    /// What the record of the last row was.
    package private(set) var lastEvent: Event = .other
    private let unwraps: Bool
    /// A bit for each `RecordColumn` that it fills.
    private let ownColumns: Int
    private let decodesKey: Bool
    private let decodesValue: Bool
    /// Whether it leaves columns out.
    private let isNarrow: Bool
    private var key: PartDecoder
    private var value: PartDecoder
    /// The cells that are being filled; between two records they hold the writer's own, empty row group.
    private var cells: Cells
    /// What is wrong with the record that is being filled.
    private var reasons: [String] = []
    /// The leaves outside lists and maps, by the ids of their fields.
    private var leavesByID: [Int: Int] = [:]
    /// The leaves of the value that take the key's field if they are null.
    private var omissible: [(value: Int, key: Int)] = []

    /// Creates a writer for columns that have already evolved for `modes`.
    ///
    /// With `only`, the writer fills just the columns with these ids, which must include neither `__value` nor `__error`.
    /// A record then counts as bad if the wanted columns cannot be decoded from it.
    package init(
        _ columns: TableColumns, modes: ColumnModes, only wanted: Set<Int>? = nil,
        _ supplier: (RecordPart) -> any TableSupplier
    ) {
        func wants(_ ids: [Int]) -> Bool { wanted.map { !$0.isDisjoint(with: ids) } ?? true }
        unwraps = columns.unwraps
        isNarrow = wanted != nil
        ownColumns = RecordColumn.all(mapping: columns.mapping).filter { wants([$0.id]) }
            .reduce(0) { $0 | 1 << $1.rawValue }
        decodesKey = wants(columns[.key].map(\.id))
        decodesValue =
            columns.unwraps
            || wants(
                columns[.value].map(\.id) + [RecordColumn.schemaID.id, RecordColumn.schemaName.id])
        key = PartDecoder(.key, mode: modes.key, in: columns, only: wanted, supplier(.key))
        value = PartDecoder(.value, mode: modes.value, in: columns, only: wanted, supplier(.value))
        cells = Cells(fields: columns.fields)
        for (index, leaf) in cells.rows.leaves.enumerated() where leaf.repetition == 0 {
            leavesByID[leaf.id] = index
        }
        for pair in columns.fillsFromKey && !isNarrow ? columns.repeatedKeyFields : [] {
            guard pair.value.leafCount == 1, let own = leavesByID[pair.value.id],
                let twin = leavesByID[pair.key.id]
            else { continue }
            omissible.append((own, twin))
        }
    }

    /// About the memory of its compiled plans.
    package var byteCount: Int { key.byteCount + value.byteCount }

    /// Finds the schemas of a record.
    ///
    /// - Throws: ``MissingColumns`` or the error of a supplier, if it cannot become a row yet.
    package mutating func prepare(_ record: borrowing Record, at place: RowOrigin) throws {
        if decodesValue, let bytes = record.value {
            try value.prepare(bytes, of: record, at: place.timestamp)
        }
        if decodesKey, let bytes = record.key {
            try key.prepare(bytes, of: record, at: place.timestamp)
        }
    }

    /// The columns of the source table in the change event that was prepared last; empty for any other value.
    package var layout: [SourceColumn] { value.layout }

    /// Returns the kind of change event that the prepared record is.
    package mutating func event(_ record: borrowing Record, at place: RowOrigin) -> Event {
        _ = fill(record, at: place)
        cells.rows.discardRow()
        return lastEvent
    }

    /// What a field will hold in the row of the record that was prepared last: the source of a partition value.
    ///
    /// Nil for null, for NaN, and for an id of no primitive field outside lists and maps. For other fields than
    /// `__partition`, `__offset` and `__timestamp` it decodes the record.
    package mutating func value(ofField id: Int, in record: borrowing Record, at place: RowOrigin)
        -> Bound?
    {
        switch id {
        case RecordColumn.timestamp.id: return place.microseconds.map { .integer(Int128($0)) }
        case RecordColumn.partition.id: return .integer(Int128(place.partition))
        case RecordColumn.offset.id: return .integer(Int128(place.offset))
        default:
            guard let leaf = leavesByID[id] else { return nil }
            _ = fill(record, at: place)
            defer { cells.rows.discardRow() }
            return cells.rows.openValue(of: leaf)
        }
    }

    /// Appends the row of the record that was prepared last, to rows with the fields of the writer's columns.
    ///
    /// Returns false if the record is bad. Its row has its bytes and the reason then.
    package mutating func append(
        _ record: borrowing Record, at place: RowOrigin, to rows: inout RowGroup
    ) -> Bool {
        let isGood: Bool = begin(record, at: place, in: &rows)
        rows.endRow()
        return isGood
    }

    /// Does the same, but leaves the row for the caller to end or to discard.
    @inline(__always) package mutating func begin(
        _ record: borrowing Record, at place: RowOrigin, in rows: inout RowGroup
    ) -> Bool {
        swap(&cells.rows, &rows)
        let isGood = fill(record, at: place)
        swap(&cells.rows, &rows)
        return isGood
    }

    @inline(__always) private func leaf(_ column: RecordColumn) -> Int {
        column.leaf(around: key.leaves)
    }

    @inline(__always) private func fills(_ column: RecordColumn) -> Bool {
        ownColumns & (1 &<< column.rawValue) != 0
    }

    @inline(__always) private mutating func null(_ column: RecordColumn) {
        if fills(column) { cells.rows.appendNull(to: leaf(column)..<leaf(column) &+ 1) }
    }

    private mutating func fill(_ record: borrowing Record, at place: RowOrigin) -> Bool {
        if fills(.partition) { cells.rows.append(place.partition, to: leaf(.partition)) }
        if fills(.leaderEpoch) { cells.rows.append(place.leaderEpoch, to: leaf(.leaderEpoch)) }
        if fills(.offset) { cells.rows.append(place.offset, to: leaf(.offset)) }
        if fills(.timestamp), let time = place.microseconds {
            cells.rows.append(time, to: leaf(.timestamp))
        } else {
            null(.timestamp)
        }
        lastEvent = .other
        if decodesValue { fill(valueOf: record) }
        if let bytes = record.key {
            if fills(.key) { cells.rows.append(bytes, to: leaf(.key)) }
            if decodesKey { note(key.fill(bytes, &cells), of: .key) }
            if !omissible.isEmpty, record.value != nil { fillFromKey() }
        } else {
            null(.key)
            if decodesKey { cells.rows.appendNull(to: key.leaves) }
        }
        if fills(.headers), record.headerCount == 0 {
            cells.rows.appendNull(to: leaf(.headers)..<leaf(.value), definition: 1)
        } else if fills(.headers) {
            Self.fill(headersOf: record, leaf(.headers), &cells.rows, &reasons)
        }
        guard !reasons.isEmpty else {
            null(.error)
            return true
        }
        let text = Array(reasons.joined(separator: "; ").utf8)
        unsafe cells.rows.append(text.span.bytes, to: leaf(.error))
        reasons = []
        return false
    }

    private mutating func fillFromKey() {
        for index in omissible.indices {
            cells.rows.replaceOpenNull(of: omissible[index].value, by: omissible[index].key)
        }
    }

    @inline(__always) private mutating func fill(valueOf record: borrowing Record) {
        guard let bytes = record.value else {
            cells.rows.appendNull(to: value.leaves)
            null(.value)
            null(.schemaID)
            return null(.schemaName)
        }
        let outcome: PartDecoder.Outcome
        if unwraps {
            (outcome, lastEvent) = value.fill(event: bytes, hasKey: record.key != nil, &cells)
        } else {
            outcome = value.fill(bytes, &cells)
        }
        if case .complete = outcome {
            null(.value)
        } else {
            note(outcome, of: .value)
            if fills(.value) { cells.rows.append(bytes, to: leaf(.value)) }
        }
        if fills(.schemaID), let id = value.schemaID {
            cells.rows.append(id, to: leaf(.schemaID))
        } else {
            null(.schemaID)
        }
        if fills(.schemaName) { value.fill(schemaNameOf: bytes, leaf(.schemaName), &cells.rows) }
    }

    @inline(__always)
    private mutating func note(_ outcome: PartDecoder.Outcome, of part: RecordPart) {
        if case .complete = outcome { return }
        let unfit: Int? = cells.unfitLeaf.take()
        if case .bad(let error) = outcome { return reasons.append("\(part.rawValue): \(error)") }
        guard !isNarrow else {
            if part == .key ? key.hasPlan : value.hasPlan { return }
            return reasons.append("\(part.rawValue): it is only bytes")
        }
        if let unfit { reasons.append(cells.rows.leaves[unfit].unfitReason) }
        if let rival = part == .key ? key.rivalID : value.rivalID {
            reasons.append(
                "version: the \(part.rawValue) also fits schema \(rival), which reads it differently"
            )
        }
    }

    /// Appends a record's headers; a name that is not UTF-8 is stored as Base64, and that is noted in `reasons`.
    private static func fill(
        headersOf record: borrowing Record, _ leaf: Int, _ rows: inout RowGroup,
        _ reasons: inout [String]
    ) {
        var index: Int = 0
        var encoded: [String] = []
        record.forEachHeader { header in
            let repetition = min(index, 1)
            if header.name.isUTF8 {
                rows.append(header.name, to: leaf, repetition: repetition)
            } else {
                let name = Array(Base64.text(header.name.array).utf8)
                unsafe rows.append(name.span.bytes, to: leaf, repetition: repetition)
                encoded.append(String(index))
            }
            if let value = header.value {
                rows.append(value, to: leaf + 1, repetition: repetition)
            } else {
                rows.appendNull(to: leaf + 1..<leaf + 2, repetition: repetition, definition: 3)
            }
            index += 1
        }
        guard !encoded.isEmpty else { return }
        let positions = encoded.joined(separator: ", ")
        reasons.append("headers: names that are not UTF-8 are in Base64, at \(positions)")
    }
}
