import Bytes
import Configuration
import Encoding
import Fields
package import KafkaProtocol
import KeyedTables
import LakeColumns
package import RecordText
import SchemaCore
import SchemaFormats

/// Turns changes of a table's rows into records: it decides their partitions, and the bytes of their keys and values.
///
/// Readers must return what it has accepted, so it uses their columns, and refuses a value that they could not decode.
/// An update patches the row's stored record, whose other fields and headers keep their bytes. It writes nothing itself,
/// so a caller can check all changes before it sends the first record.
package final class TableWriter {
    /// Why a record may not replace the row of its key.
    package private(set) var warning: String?
    private let table: any WritableTable
    private let definition: TopicDefinition
    private let isKeyed: Bool
    /// For each column of the key, the names by which a row can give it; a name that the value may have too comes last.
    private let keyNames: [[String]]
    private let keyFits: [ScalarFit]
    private let twinNames: Set<String>
    private let readCell: CellReader
    private var encoder: ValueEncoder?
    /// The only columns that a change may name; nil for any.
    private let columns: [String]?
    /// Whether an insert takes the other columns from the row that its key has.
    private var keepsColumns: Bool = false
    private let mergesFields: Bool
    /// The size of the largest batch that the topic takes, and the setting that says so.
    private let limit: (byteCount: Int, setting: String)
    /// The members of the change that is being written.
    private var row: Row = Row()
    /// The names of ``keyNames`` and ``columns``, the latter in reverse order; and those that an insert does not write to the value.
    private let keyRows: [Names]
    private let listed: Row
    private var keyOnly: Names?
    /// Which of ``listed`` the row has.
    private var isNamed: [Bool]

    private final class Names {
        let row: Row
        init(_ names: [String]) { row = Row(names: names) }
    }

    private struct PlacedKey: Hashable {
        let partition: Int32?
        let bytes: [UInt8]?
    }

    /// The header with which a change of a merged table names the fields that it sets.
    private static let columnsHeader: String = "strom.columns"

    /// With `columns`, all changes are inserts that set only those; the others keep their values if the table allows that.
    package init(
        of table: any WritableTable, setting columns: [String]? = nil,
        readCell: @escaping CellReader
    ) throws {
        self.readCell = readCell
        keyFits = table.keyColumns.map {
            ScalarFit(column: $1, readCell: readCell, mayWiden: false)
        }
        self.table = table
        self.columns = columns
        definition = table.configuration.definition
        isKeyed = table.configuration.isKeyed
        keyNames =
            table.keyColumns.isEmpty
            ? [["__key"]]
            : table.keyColumns.map { [$0, "__key_" + $1.name, $1.name] + $1.sourceNames }
        twinNames = Set(table.twinColumns.flatMap { [$0.name] + $0.sourceNames })
        mergesFields = if case .merged(.fields) = definition.role { true } else { false }
        limit =
            table.configuration.segmentBytes < table.configuration.maxMessageBytes
            ? (table.configuration.segmentBytes, "segment.bytes")
            : (table.configuration.maxMessageBytes, "max.message.bytes")
        keyRows = keyNames.map(Names.init)
        var distinct: Set<[UInt8]> = []
        listed = Row(
            names: (columns ?? []).filter { distinct.insert(Array($0.utf8)).inserted }.reversed())
        isNamed = distinct.map { _ in false }
        guard let columns, table.configuration.keepsMissingColumns else { return }
        keepsColumns = try values().shape.hasField(besides: columns + twinNames)
    }

    /// Whether the records of a change depend on what the table has, so that another writer can outdate them.
    package func readsRow(for change: RowChange) -> Bool {
        keepsColumns || change.kind == .update || change.position != nil
    }

    /// Returns the records of some changes of a call's `body`; a delete has one for each partition that has its key.
    ///
    /// With the table's stable `ends`, it refuses a position whose row was replaced below them.
    ///
    /// - Throws: a ``TableWriteError`` that names the first change that is refused, or an error of the table.
    package func records(
        for changes: [RowChange], in body: [UInt8], currentBelow ends: [Offset] = []
    ) throws
        -> RecordList
    {
        var list: RecordList = RecordList()
        let done: Int =
            try changes.contains { readsRow(for: $0) } ? 0 : insert(changes, in: body, into: &list)
        let rest: [RowChange] = Array(changes[done...])
        for (change, records) in zip(
            rest, try lookedUpRecords(for: rest, in: body, currentBelow: ends))
        {
            for record in records { list.append(record, origin: change.number) }
        }
        return list
    }

    /// Writes the first changes, as long as they are inserts that need no lookup and no header, and returns their number.
    ///
    /// It allocates nothing for a row of scalars.
    private func insert(_ changes: [RowChange], in body: [UInt8], into list: inout RecordList)
        throws -> Int
    {
        guard let first = changes.first, first.kind == .insert else { return 0 }
        let values: ValueEncoder = try Self.naming(first.number) {
            try check(.insert)
            return try self.values()
        }
        let keys: (plan: KeyPlan, placer: KeyPlacer)? = isKeyed ? try table.keyPlan() : nil
        guard keys != nil || !isKeyed, !(mergesFields && values.hasRequiredDefault) else {
            return 0
        }
        var cells: [Int] = keyRows.map { _ in 0 }
        list.items.reserveCapacity(changes.count)
        list.bytes.reserve(body.count / 2)
        for change in changes {
            let isWritten: Bool = try Self.naming(change.number) {
                guard change.kind == .insert else { return false }
                try read(change, in: body)
                let start: Int = list.bytes.count
                for column in cells.indices {
                    cells[column] = row.cell(namedAs: keyRows[column].row) ?? -1
                }
                // A row of a topic without a primary key may have `__key`.
                guard keys?.plan.append(cells, of: row, to: &list.bytes) ?? (row["__key"] == nil)
                else { return false }
                let key: Range<Int> = start..<list.bytes.count
                try complete(forInsert: true)
                let hasValue: Bool = try values.append(
                    row, prefersDefaults: !mergesFields, to: &list.bytes)
                list.items.append(
                    RecordList.Item(
                        origin: change.number,
                        partition: keys?.placer.partition(of: list.bytes.bytes.extracting(key)),
                        key: isKeyed ? key : nil,
                        value: hasValue ? key.upperBound..<list.bytes.count : nil))
                if isNearLimit(list.bytes.count - start) {
                    try checkSize(of: list[list.items[list.items.count - 1]])
                }
                return true
            }
            guard isWritten else { break }
        }
        return list.items.count
    }

    /// Returns the records of each change, for which it asks the table where their keys belong and what their rows have.
    private func lookedUpRecords(
        for changes: [RowChange], in body: [UInt8], currentBelow ends: [Offset]
    ) throws
        -> [[ProducedRecord]]
    {
        guard !changes.isEmpty else { return [] }
        var keys: [Int: [JSON]] = [:]
        for (index, change) in changes.enumerated() {
            try Self.naming(change.number) {
                try check(change.kind)
                try read(change, in: body)
                if isKeyed, change.position == nil { keys[index] = try key(of: change) }
            }
        }
        let hasSpellings: Bool = table.keyColumns.contains { $0.column.hasSpellings }
        let placed: [Int] = keys.keys.sorted().filter {
            changes[$0].kind != .update || hasSpellings
        }
        let sought: [Int] = keys.keys.sorted().filter { readsRow(for: changes[$0]) }
        var destinations: [Int: [KeyPlacer.Destination]] = [:]
        var positions: [[RowPosition]] = changes.map { $0.position.map { [$0] } ?? [] }
        if !placed.isEmpty {
            let found = try table.destinations(of: placed.compactMap { keys[$0] })
            destinations = Dictionary(uniqueKeysWithValues: zip(placed, found.all))
            warning = found.warning
        }
        if !sought.isEmpty {
            for (index, found) in zip(
                sought, try table.positions(of: sought.compactMap { keys[$0] }))
            {
                positions[index] = found
            }
        }
        let stored: [RowPosition: StoredRecord] = try table.rows(at: Set(positions.joined()))
        let given: Set<RowPosition> = ends.isEmpty ? [] : Set(changes.compactMap(\.position))
        let replaced: Set<RowPosition> = try table.replaced(
            among: stored.filter { given.contains($0.key) }, below: ends)
        var changedKeys: Set<PlacedKey> = []
        return try changes.enumerated().map { index, change in
            try Self.naming(change.number) {
                if change.position.map(replaced.contains) == true {
                    throw TableWriteError(
                        .conflict, "another writer has changed this row since it was read",
                        advice: "Run the statement again.")
                }
                try read(change, in: body)
                var records: [ProducedRecord] =
                    change.kind != .update && positions[index].isEmpty
                    ? try newRecords(for: change, to: destinations[index])
                    : try changedRecords(for: change, at: positions[index], among: stored)
                if change.kind != .delete, let found = destinations[index], found.count > 1 {
                    records += tombstones(among: found, beside: records[0])
                }
                for record in records where isNearLimit(record.byteCount) {
                    try checkSize(of: record)
                }
                guard !stored.isEmpty else { return records }
                for record in records
                where !changedKeys.insert(PlacedKey(partition: record.partition, bytes: record.key))
                    .inserted
                    && change.kind == .update
                {
                    throw TableWriteError(
                        .conflict,
                        "an earlier change of this call has changed its row, and the update would undo that",
                        advice: "Combine the two changes, or send the update in a later call.")
                }
                return records
            }
        }
    }

    private static func naming<Result>(_ index: Int, _ body: () throws -> Result) throws -> Result {
        do { return try body() } catch let error as DataError {
            throw TableWriteError(.badData, "rows[\(index)]: \(error)")
        } catch var error as TableWriteError {
            error.message = "rows[\(index)]: \(error.message)"
            throw error
        }
    }

    private func check(_ kind: RowChange.Kind) throws(TableWriteError) {
        let reason: String? =
            if definition.isMirror {
                "it is a mirror"
            } else if kind != .insert, !isKeyed {
                "it has no primary key, because it is not compacted"
            } else if kind == .delete, definition.deletes != .allow {
                "it has strom.deletes=\(definition.deletes.rawValue)"
            } else if kind == .update, definition.isMerged,
                ![.merged(.last), .merged(.fields([:]))].contains(definition.role)
            {
                "its strom.merge is neither last nor partial"
            } else {
                nil
            }
        guard let reason else { return }
        throw TableWriteError(
            .conflict, "cannot \(kind.rawValue) rows of topic \(table.name): \(reason)")
    }

    /// Splits a change into ``row``, and checks its names against ``columns``.
    private func read(_ change: RowChange, in body: [UInt8]) throws(TableWriteError) {
        _ = row.split(json: unsafe body.span.bytes.extracting(change.row), maxDepth: JSON.maxDepth)
        guard columns != nil else { return }
        guard change.kind == .insert else {
            throw TableWriteError(.invalidRequest, "a call with columns can only insert rows")
        }
        var last: Int = 0
        for index in isNamed.indices { isNamed[index] = false }
        for cell in 0..<row.count {
            guard let index = listed.cell(named: row.name(of: cell), before: last) else {
                throw TableWriteError(
                    .invalidRequest, "columns lacks \(row.member(cell).name.prefix(200))")
            }
            (last, isNamed[index]) = (index, true)
        }
    }

    /// Whether a batch's header and the lengths of the parts could bring a record of this size over the limit.
    private func isNearLimit(_ byteCount: Int) -> Bool { 2 * byteCount + 128 > limit.byteCount }

    /// Throws unless the topic takes a batch that has only this record.
    private func checkSize(of record: ProducedRecord) throws {
        var list: RecordList = RecordList()
        var batch: RecordBatchBuilder = RecordBatchBuilder()
        let item: RecordList.Item = list.append(record)
        list.append(item, at: 0, to: &batch)
        guard batch.byteCount > limit.byteCount else { return }
        throw TableWriteError(
            .badData,
            "its record has \(batch.byteCount) bytes, and \(limit.setting) is \(limit.byteCount)")
    }

    private func values() throws -> ValueEncoder {
        let made: ValueEncoder = try encoder ?? ValueEncoder(of: table, readCell)
        encoder = made
        return made
    }

    private func key(of change: RowChange) throws(DataError) -> [JSON] {
        try keyNames.enumerated().map { index, names throws(DataError) in
            guard let given = row.cell(namedAs: keyRows[index].row).map({ row.member($0).value })
            else {
                throw DataError("it lacks the column \(names[0]) of the primary key")
            }
            guard let fit = keyFits.dropFirst(index).first else { return given }
            let value: JSON
            do throws(DataError) { value = try fit.value(of: given) } catch {
                throw error.inside(field: fit.column.name)
            }
            guard value.isNull, change.kind == .insert, definition.isCreatedTable,
                twinNames.contains(fit.column.name)
            else { return value }
            throw DataError.nullKey.inside(field: fit.column.name)
        }
    }

    /// The tombstones for the older rows that the key of a written row has in other spellings.
    private func tombstones(among destinations: [KeyPlacer.Destination], beside row: ProducedRecord)
        -> [ProducedRecord]
    {
        ProducedRecord(key: nil, value: nil, headers: []).copies(
            for: destinations.filter { $0.isSurplus && $0.key.bytes != row.key })
    }

    /// Whether a name is that of a column of the key, and of no other field of the value.
    private func isOfKey(_ name: String) throws -> Bool {
        try keyNames.contains { $0.contains(name) }
            && (name == "__key" || twinNames.contains(name) || !values().hasColumn(name))
    }

    /// The records of an insert, or of a delete by key.
    private func newRecords(for change: RowChange, to destinations: [KeyPlacer.Destination]?) throws
        -> [ProducedRecord]
    {
        var record: ProducedRecord = ProducedRecord(key: nil, value: nil, headers: [])
        let given: JSON? =
            isKeyed ? nil : row.cell(namedAs: Row(names: ["__key"])).map { row.member($0).value }
        if change.kind == .insert {
            try complete(forInsert: true)
            // A default must not replace the value that a merged row has.
            record.value = try values().value(of: row, prefersDefaults: !mergesFields)
            if mergesFields, try values().hasRequiredDefault {
                let names: [String] = try values().shape.fields(of: row.members).filter {
                    !$1.isNull
                }.map(\.0)
                record.headers.append(
                    (Self.columnsHeader, Array(names.joined(separator: ",").utf8)))
            }
        }
        guard let destinations else {
            guard let key = given, !key.isNull else { return [record] }
            record.key = key.string.flatMap { Base64.bytes($0) }
            guard record.key != nil else {
                throw DataError("it is no string in Base64").inside(field: "__key")
            }
            return [record]
        }
        return record.copies(for: destinations)
    }

    /// The records of an update, of a delete by position, or of an insert that keeps some columns.
    private func changedRecords(
        for change: RowChange, at positions: [RowPosition],
        among stored: [RowPosition: StoredRecord]
    ) throws -> [ProducedRecord] {
        let originals: [StoredRecord] = positions.compactMap { stored[$0] }
        guard !originals.isEmpty, originals.count == positions.count else {
            throw TableWriteError(
                .conflict, "topic \(table.name) does not have this row, or no longer has it",
                advice: "Another writer may have changed it. Run the statement again.")
        }
        guard originals.allSatisfy({ $0.record.key != nil }) else {
            throw TableWriteError(
                .conflict,
                "a record without a key is a row of its own, which cannot be updated or deleted")
        }
        guard change.kind != .delete else {
            var tombstone: ProducedRecord = originals[0].record
            tombstone.value = nil
            tombstone.timestamp = nil
            tombstone.headers.removeAll { $0.name != RecordPart.key.header }
            return [tombstone]
        }
        if change.position != nil,
            let (name, _) = try row.members.first(where: { try isOfKey($0.0) })
        {
            throw TableWriteError(
                .conflict,
                "an update cannot change \(name), which is in the primary key of \(table.name)",
                advice: "Insert the new row, and delete the old one.")
        }
        try complete(forInsert: false)
        guard (0..<row.count).contains(where: { row.has($0) }) || change.kind == .insert else {
            throw TableWriteError(.invalidRequest, "an update must set a column")
        }
        return try originals.map { original in
            var record: ProducedRecord = try values().record(original, changing: row)
            record.timestamp = nil
            if definition.isMerged { record.headers.removeAll { $0.name.hasPrefix("strom.") } }
            if definition.role == .merged(.fields([:])) {
                let names: String = try values().fieldNames(of: row.members).joined(separator: ",")
                record.headers.append((Self.columnsHeader, Array(names.utf8)))
            }
            return record
        }
    }

    /// Leaves in ``row`` what goes into the value.
    ///
    /// An insert replaces each of the ``columns`` whole, and with null if its row has no value there.
    private func complete(forInsert: Bool) throws {
        if columns != nil {
            for cell in 0..<row.count where row[cell].has("{", at: 0) {
                let (name, value): (String, JSON) = row.member(cell)
                guard let text = try values().shape[name]?.completing(value).bytes else { continue }
                row.set(cell, to: unsafe text.span.bytes)
            }
            for index in isNamed.indices.reversed() where !isNamed[index] {
                row.append(index, of: listed)
            }
        }
        guard forInsert else {
            for name in keyNames.joined() where try isOfKey(name) { row[name] = nil }
            return
        }
        // A member of the value that is named `__key` has a column with another name.
        let names: Names =
            try keyOnly
            ?? Names(
                ["__key"] + keyNames.joined().filter { try isKeyed && !values().hasColumn($0) })
        keyOnly = names
        while let cell = row.cell(namedAs: names.row) { row.remove(cell) }
    }
}
