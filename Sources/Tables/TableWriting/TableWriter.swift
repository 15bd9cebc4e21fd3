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
        guard let columns, table.configuration.keepsMissingColumns else { return }
        keepsColumns = try values().shape.hasField(besides: columns + twinNames)
    }

    /// Whether the records of a change depend on what the table has, so that another writer can outdate them.
    package func readsRow(for change: RowChange) -> Bool {
        keepsColumns || change.kind == .update || change.position != nil
    }

    /// Returns the records of each change; a delete has one for each partition that has its key.
    ///
    /// With the table's stable `ends`, it refuses a position whose row was replaced below them.
    ///
    /// - Throws: a ``TableWriteError`` that names the first change that is refused, or an error of the table.
    package func records(for changes: [RowChange], currentBelow ends: [Offset] = []) throws
        -> [[ProducedRecord]]
    {
        var keys: [Int: [JSON]] = [:]
        for (index, change) in changes.enumerated() {
            try Self.naming(change.number) {
                try check(change.kind)
                try checkColumns(of: change)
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
                var records: [ProducedRecord] =
                    change.kind != .update && positions[index].isEmpty
                    ? try newRecords(for: change, to: destinations[index])
                    : try changedRecords(for: change, at: positions[index], among: stored)
                if change.kind != .delete, let found = destinations[index], found.count > 1 {
                    records += tombstones(among: found, beside: records[0])
                }
                try records.forEach(checkSize)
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

    private func checkColumns(of change: RowChange) throws(TableWriteError) {
        guard let columns else { return }
        guard change.kind == .insert else {
            throw TableWriteError(.invalidRequest, "a call with columns can only insert rows")
        }
        // Most rows name the columns in order.
        for (index, (name, _)) in change.row.enumerated()
        where columns.dropFirst(index).first != name && !columns.contains(name) {
            throw TableWriteError(.invalidRequest, "columns lacks \(name.prefix(200))")
        }
    }

    private func checkSize(of record: ProducedRecord) throws {
        let limit: Int = table.configuration.maxMessageBytes
        guard record.byteCount > limit else { return }
        throw TableWriteError(
            .badData, "its record has \(record.byteCount) bytes, and max.message.bytes is \(limit)")
    }

    private func values() throws -> ValueEncoder {
        let made: ValueEncoder = try encoder ?? ValueEncoder(of: table, readCell)
        encoder = made
        return made
    }

    private func key(of change: RowChange) throws(DataError) -> [JSON] {
        let members: JSON = .object(change.row)
        return try keyNames.enumerated().map { index, names throws(DataError) in
            guard let given = names.lazy.compactMap({ members[$0] }).first else {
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
        if change.kind == .insert {
            let row: [(String, JSON)] = try assignments(of: change).filter { name, _ in
                // A member of the value that is named `__key` has a column with another name.
                try name != "__key" && (values().hasColumn(name) || !(isKeyed && isOfKey(name)))
            }
            // A default must not replace the value that a merged row has.
            let mergesFields: Bool =
                if case .merged(.fields) = definition.role { true } else { false }
            record.value = try values().value(of: row, prefersDefaults: !mergesFields)
            if mergesFields, let names = try values().givenFields(of: row) {
                record.headers.append(
                    (Self.columnsHeader, Array(names.joined(separator: ",").utf8)))
            }
        }
        guard let destinations else {
            guard let key = JSON.object(change.row)["__key"], !key.isNull else { return [record] }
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
            let (name, _) = try change.row.first(where: { try isOfKey($0.0) })
        {
            throw TableWriteError(
                .conflict,
                "an update cannot change \(name), which is in the primary key of \(table.name)",
                advice: "Insert the new row, and delete the old one.")
        }
        let row: [(String, JSON)] = try assignments(of: change).filter { try !isOfKey($0.0) }
        guard !row.isEmpty || change.kind == .insert else {
            throw TableWriteError(.invalidRequest, "an update must set a column")
        }
        return try originals.map { original in
            var record: ProducedRecord = try values().record(original, changing: row)
            record.timestamp = nil
            if definition.isMerged { record.headers.removeAll { $0.name.hasPrefix("strom.") } }
            if definition.role == .merged(.fields([:])) {
                let names: String = try values().fieldNames(of: row).joined(separator: ",")
                record.headers.append((Self.columnsHeader, Array(names.utf8)))
            }
            return record
        }
    }

    /// An insert replaces each of the ``columns`` whole, and with null if its row has no value there.
    private func assignments(of change: RowChange) throws -> [(String, JSON)] {
        guard let columns else { return change.row }
        let shape: WrittenColumn = try values().shape
        let named: Set<String> = Set(change.row.map(\.0))
        return change.row.map { ($0, shape[$0]?.completing($1) ?? $1) }
            + columns.filter { !named.contains($0) }.map { ($0, .null) }
    }
}
