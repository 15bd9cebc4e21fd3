import Iceberg
import KafkaProtocol
import LakeColumns
import Parquet
import SchemaFormats
import Spooling

/// Identifies a row in its partition through all merges; it needs the epoch, since an unclean election repeats offsets.
struct RowID: Hashable {
    let epoch: Int64
    let offset: Int64
}

/// Goes through the row groups of a data file, and knows which of their rows are deleted.
struct LiveRows {
    let stored: StoredFile
    private(set) var deleted: DeletionVector
    /// The present row group, and the position of its first row.
    private(set) var rowGroup: Int = 0
    private var start: Int = 0

    private static let fields: [Field] = TableColumns().fields.filter {
        ["__leader_epoch", "__offset", "__key", "__headers"].contains($0.name)
    }

    init(_ file: DataFile, without deletes: DeleteFile?, in folder: TableFolder) throws(LakeError) {
        stored = try StoredFile(file, in: folder)
        if let deletes, !deletes.hasVector, !deletes.isPuffin {
            deleted = DeletionVector()
            try StoredFile(deletes.entry, in: folder).addPositions(of: file, at: nil, to: &deleted)
            return
        }
        do throws(TableError) {
            deleted = try folder.positions(in: deletes, of: file)
        } catch {
            throw LakeError(error)
        }
    }

    init(_ stored: StoredFile, without deleted: DeletionVector) {
        self.stored = stored
        self.deleted = deleted
    }

    var isAtEnd: Bool { rowGroup == stored.rowGroups.count }

    /// About what the rows of the present group take in memory.
    var byteCount: Int { stored.rowGroups[rowGroup].byteCount }

    /// The numbers of its rows that are not deleted.
    var numbers: [Int] {
        (0..<stored.rowGroups[rowGroup].rowCount).filter { !deleted.contains(start + $0) }
    }

    mutating func advance() {
        start += stored.rowGroups[rowGroup].rowCount
        rowGroup += 1
    }

    mutating func delete(_ row: Int) { deleted.insert(start + row) }

    /// Appends the rows with these ascending numbers.
    func copy(_ chosen: [Int], into rows: inout RowGroup) throws(LakeError) {
        try stored.read(rowGroup: rowGroup, only: chosen, into: &rows)
    }

    /// Appends all rows of the present group, the deleted ones too.
    func readAll(into rows: inout RowGroup) throws(LakeError) {
        try stored.read(rowGroup: rowGroup, into: &rows)
    }

    /// Calls `body` with the number and the id of each row that is not deleted.
    func forEachID(_ body: (Int, RowID) -> Void) throws(LakeError) {
        var rows = RowGroup(fields: Self.fields.dropLast(2))
        try stored.read(rowGroup: rowGroup, into: &rows)
        let epochs = rows.integers(of: 0)
        let offsets = rows.integers(of: 1)
        for row in numbers { body(row, RowID(epoch: epochs[row], offset: offsets[row])) }
    }

    /// Returns the numbers of the present group's rows that are not deleted, and whose keys a placement has.
    func numbers(placedBy keyFilter: PartitionKeyFilter) throws(LakeError) -> [Int] {
        var rows = RowGroup(fields: Self.fields.filter { $0.name == "__key" })
        try stored.read(rowGroup: rowGroup, into: &rows)
        var numbers: [Int] = []
        rows.forEachValue(of: 0) { row, key in
            if !deleted.contains(start + row), keyFilter.has(key) { numbers.append(row) }
        }
        return numbers
    }

    /// Returns the keys of the present group's rows that are not deleted.
    func keys(by table: PrimaryKeyResolver) throws(LakeError) -> [(key: KeyHash, row: RowID)] {
        var rows = RowGroup(fields: Self.fields.dropLast(table.readsHeaders ? 0 : 1))
        try stored.read(rowGroup: rowGroup, into: &rows)
        let epochs = rows.integers(of: 0)
        let offsets = rows.integers(of: 1)
        let headers = rows.keyHeaders(ids: RecordColumn.headerIDs)
        var keys: [(key: KeyHash, row: RowID)] = []
        rows.forEachValue(of: 2) { row, key in
            guard !deleted.contains(start + row) else { return }
            let hash = KeyHash(of: table.identity(of: key, header: headers[row]))
            keys.append((hash, RowID(epoch: epochs[row], offset: offsets[row])))
        }
        return keys
    }
}

extension RowGroup {
    /// By row, the value of the header that names the key's schema; the ids are those of the headers' fields.
    func keyHeaders(ids: (name: Int, value: Int)) -> [Int: [UInt8]] {
        let name = Array(RecordPart.key.header.utf8)
        var lasts: [Int: Int] = [:]
        forEachEntry(ofField: ids.name) { row, entry, text in
            if text.array == name { lasts[row] = entry }
        }
        var headers: [Int: [UInt8]] = [:]
        forEachEntry(ofField: ids.value) { row, entry, frame in
            if lasts[row] == entry { headers[row] = frame.array }
        }
        return headers
    }
}
