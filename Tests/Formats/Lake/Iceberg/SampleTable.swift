import Bytes
import Configuration
import ObjectStorage
import Syscalls

@testable import Iceberg
@testable import Parquet

/// A table in memory.
///
/// Its data files are empty objects, and only their descriptions count.
struct SampleTable {
    static let hour: Int64 = 3_600_000
    static let fields: [Field] = [
        Field(id: 1, name: "id", type: .long), Field(id: 2, name: "ts", type: .timestamptz),
    ]

    let store: TableStore = TableStore()
    var metadata: TableMetadata
    /// It begins at midnight.
    var now: Int64 = 20_000 * 24 * hour
    var formats: [any TableFormat] = []
    private(set) var key: String = ""
    private var idCount: UInt64 = 0

    var folder: TableFolder { TableFolder(store, prefix: "t") }

    init(partitionBy terms: String = "day(ts)") throws {
        metadata = TableMetadata(
            id: Uuid(high: 1, low: 2), location: "s3://b/t", topicId: Uuid(high: 3, low: 4))
        metadata.evolve(
            fields: Self.fields, lastFieldId: 2, partitionBy: PartitionTerm.list(terms) ?? [])
        try commit(TableChange())
    }

    mutating func newId() -> Uuid {
        idCount += 1
        return Uuid(high: idCount << 8, low: 0)
    }

    /// A file whose rows have the time `now`.
    mutating func file(rows: Int64 = 10, bytes: Int64? = nil) -> DataFile {
        let time = Bound.integer(Int128(now) * 1000)
        let name = DataFile.name(id: newId(), instant: Timestamp(rawValue: now))
        store.put("t/" + name, [UInt8]())
        var file = DataFile(
            name: name, specId: metadata.spec.id,
            partition: metadata.spec.parts.map { $0.value(for: time) }, rowCount: rows,
            byteCount: bytes ?? 3000 + 20 * rows)
        file.columns = [DataFile.Column(id: 2, upperBound: time.singleValue(as: .timestamptz))]
        return file
    }

    mutating func commit(_ change: TableChange) throws {
        let commit = try folder.commit(
            change, to: metadata, formats: formats, at: Timestamp(rawValue: now), id: newId())
        try folder.publish(commit.metadata)
        store.delete(commit.obsolete)
        metadata = commit.metadata
        key = commit.key
    }

    @discardableResult mutating func append(rows: Int64 = 10) throws -> DataFile {
        let file = file(rows: rows)
        try commit(TableChange(added: [file]))
        return file
    }

    mutating func mergeAll() throws {
        while case let merges = try folder.dueMerges(in: metadata), !merges.isEmpty {
            var change = TableChange(removed: merges.flatMap(\.files))
            for merge in merges {
                let name = file().name
                let rows = Int(merge.files.rowCount)
                let summary = FileSummary(
                    byteCount: 3000 + 20 * rows, rowCount: rows, rowGroupOffsets: [4], columns: [])
                change.added.append(merge.result(named: name, summary: summary))
            }
            try commit(change)
        }
    }

    @discardableResult mutating func expire(keepingMs retention: Int64) throws -> Bool {
        let folder = folder
        let id = newId()
        let time = Timestamp(rawValue: now)
        let hasChanged = try folder.expire(&metadata, keepingMs: retention, at: time, id: id)
        if hasChanged { try commit(TableChange()) }
        return hasChanged
    }

    func manifests() throws -> [Manifest] {
        try folder.manifests(of: metadata.currentSnapshot, in: metadata)
    }

    func entries() throws -> [Manifest.Entry] {
        try manifests().flatMap { manifest in
            var reader = try folder.open(manifest, in: metadata)
            var entries: [Manifest.Entry] = []
            while let entry = try reader.next() { entries.append(entry) }
            return entries
        }
    }

    func files() throws -> [DataFile] {
        var files: [DataFile] = []
        try folder.forEachFile(of: metadata) { files.append($0) }
        return files
    }
}

/// Objects in memory.
final class TableStore: ObjectStore {
    let objects: Lock<[String: [UInt8]]> = Lock([:])

    var keys: Set<String> { objects.withLock { Set($0.keys) } }

    func put(_ key: String, _ body: any ObjectBody) {
        let bytes = try? body.bytes(in: 0..<body.count)
        objects.withLock { $0[key] = bytes }
    }

    func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        guard let bytes = objects.withLock({ $0[key] }) else { throw .notFound }
        return Array(bytes[range])
    }

    func size(of key: String) throws(ObjectStoreError) -> Int {
        guard let size = objects.withLock({ $0[key]?.count }) else { throw .notFound }
        return size
    }

    func delete(_ keys: [String]) {
        objects.withLock { for key in keys { $0[key] = nil } }
    }

    func list(_ prefix: String, after key: String?) -> [StoredObject] {
        keys.filter { $0.hasPrefix(prefix) && $0 > key ?? "" }.sorted().map {
            StoredObject(key: $0, size: 0, modified: Timestamp(rawValue: 0))
        }
    }
}
