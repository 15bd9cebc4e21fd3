import Iceberg
import KafkaProtocol
import ObjectStorage
import Parquet

/// Opens the files of a table's current snapshot as its readers see them: without the rows that other writers have deleted.
///
/// A commit fails unless the snapshot is still the current one, so a rewrite misses no delete that comes before it. A
/// position delete that comes after it finds its data file removed, and fails in turn.
struct TableRows {
    private let table: TableMetadata
    private let folder: TableFolder
    private let deletes: [String?: [ForeignDelete]]
    /// By the names of data files, why they cannot be rewritten.
    private(set) var obstacles: [String: String] = [:]

    /// These bound the time and the memory that opening one file takes.
    private static let maxDeleteFiles: Int = 256
    private static let maxEqualityRows: Int64 = 100_000
    private static let maxVectorBytes: Int = 16 << 20

    init(of table: TableMetadata, in folder: TableFolder) throws(LakeError) {
        self.table = table
        self.folder = folder
        do throws(TableError) {
            deletes = try folder.foreignDeletes(of: table)
        } catch {
            throw LakeError(error)
        }
    }

    /// Opens a data file; `own` is its delete file in an upsert table.
    func open(_ file: DataFile, without own: DeleteFile? = nil) throws(LakeError) -> LiveRows {
        guard own == nil else { return try LiveRows(file, without: own, in: folder) }
        let data: StoredFile = try stored(file)
        let found: [ForeignDelete] = deletes(of: file)
        guard found.count <= Self.maxDeleteFiles else {
            throw .foreignForm(file.name, "\(found.count) delete files apply to it")
        }
        var deleted = DeletionVector()
        for delete in found {
            switch delete.form {
            case .positions:
                let url: String? = delete.target == nil ? table.url(of: file.name) : nil
                try stored(delete.file).addPositions(of: file, at: url, to: &deleted)
            case .vector(let range):
                try addVector(at: range, in: delete.file, of: file, to: &deleted)
            case .equality(let ids): try addRows(of: data, like: delete.file, in: ids, to: &deleted)
            }
        }
        return LiveRows(data, without: deleted)
    }

    /// Plans the merges of small files, without those whose deletes cannot be read.
    mutating func dueMerges() throws(TableError) -> [FileMerge] {
        while true {
            let merges: [FileMerge] = try folder.dueMerges(in: table, without: Set(obstacles.keys))
            let files: [DataFile] = merges.flatMap(\.files)
            if files.count(where: { canRewrite($0) }) == files.count { return merges }
        }
    }

    /// Whether the delete files of a data file can be read; if not, it notes why in ``obstacles``.
    mutating func canRewrite(_ file: DataFile) -> Bool {
        do throws(LakeError) {
            if !deletes(of: file).isEmpty { _ = try open(file) }
        } catch {
            obstacles[file.name] = error.reason
        }
        return obstacles[file.name] == nil
    }

    private func deletes(of file: DataFile) -> [ForeignDelete] {
        [table.url(of: file.name), nil].flatMap { deletes[$0] ?? [] }.filter {
            $0.applies(to: file)
        }
    }

    private func key(of file: DataFile) throws(LakeError) -> String {
        guard let key = folder.key(of: file.name, in: table) else {
            throw .foreignForm(file.name, "it lies outside strom.lake.store")
        }
        return key
    }

    private func stored(_ file: DataFile) throws(LakeError) -> StoredFile {
        var placed: DataFile = file
        placed.name = try key(of: file)
        return try StoredFile(
            placed, in: TableFolder(folder.store, prefix: ""), isForeign: !file.isOwn)
    }

    private func addVector(
        at range: Range<Int>, in puffin: DataFile, of file: DataFile,
        to deleted: inout DeletionVector
    ) throws(LakeError) {
        let key: String = try key(of: puffin)
        var blob: [UInt8] = []
        do throws(ObjectStoreError) {
            if 1...Self.maxVectorBytes ~= range.count {
                blob = try folder.store.read(key, in: range)
            }
        } catch {
            throw LakeError(error, at: key)
        }
        guard let vector = DeletionVector(blob: blob, rowCount: Int(file.rowCount)) else {
            throw LakeError(.damaged("it has no valid deletion vector"), at: key)
        }
        var next: Int = 0
        while let position = vector.first(from: next) {
            deleted.insert(position)
            next = position + 1
        }
    }

    private func addRows(
        of data: StoredFile, like list: DataFile, in ids: [Int], to deleted: inout DeletionVector
    ) throws(LakeError) {
        let fields: [Field] = Self.fields(with: ids, among: table.fields)
        guard !ids.isEmpty, Leaf.all(of: fields).map(\.id).sorted() == ids.sorted(),
            table.canRemove(list)
        else {
            throw .foreignForm(list.name, "it has a column or a partition spec that Strom lacks")
        }
        let stored: StoredFile = try stored(list)
        guard stored.rowGroups.reduce(0, { $0 + $1.rowCount }) <= Self.maxEqualityRows else {
            throw .foreignForm(
                list.name, "it has more than \(Self.maxEqualityRows) equality deletes")
        }
        var values: Set<[UInt8]> = []
        try stored.forEachRow(of: fields) { values.insert($1) }
        try data.forEachRow(of: fields) { if values.contains($1) { deleted.insert($0) } }
    }

    /// The fields with these ids, in the structs that enclose them.
    private static func fields(with ids: [Int], among all: [Field]) -> [Field] {
        all.compactMap { field in
            guard case .struct(let children) = field.type else {
                return ids.contains(field.id) ? field : nil
            }
            var part: Field = field
            part.type = .struct(fields(with: ids, among: children))
            return part.type.children.isEmpty ? nil : part
        }
    }
}

extension StoredFile {
    /// Reads this file of position deletes; `url` is that of the data file, if others may have entries too.
    func addPositions(of file: DataFile, at url: String?, to deleted: inout DeletionVector)
        throws(LakeError)
    {
        let path: [UInt8]? = url.map { Array($0.utf8) }
        for index in rowGroups.indices {
            var rows = RowGroup(fields: DeleteFile.fields.suffix(url == nil ? 1 : 2))
            try read(rowGroup: index, into: &rows)
            var positions: [Int64] = rows.integers(of: rows.leaves.count - 1)
            rows.forEachEntry(ofField: DeleteFile.fields[0].id) { row, _, text in
                if text.array != path { positions[row] = -1 }
            }
            for position in positions where 0..<min(file.rowCount, 1 << 30) ~= position {
                deleted.insert(Int(position))
            }
        }
    }

    /// Calls `body` with each row's position and its ``RowGroup/identity(ofRow:_:)`` in these fields.
    fileprivate func forEachRow(of fields: [Field], _ body: (Int, [UInt8]) -> Void)
        throws(LakeError)
    {
        var start: Int = 0
        for index in rowGroups.indices {
            var rows = RowGroup(fields: fields)
            try read(rowGroup: index, into: &rows)
            let starts = RowStarts(of: rows)
            for row in 0..<rows.rowCount { body(start + row, rows.identity(ofRow: row, starts)) }
            start += rows.rowCount
        }
    }
}
