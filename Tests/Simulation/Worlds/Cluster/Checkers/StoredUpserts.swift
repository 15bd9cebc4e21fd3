internal import BrokerSimulation
internal import ClusterMetadata
internal import Iceberg
internal import KafkaProtocol
internal import ObjectStorage
internal import Parquet
internal import SimulationCore
internal import StorageSimulation

/// An upsert table with both histories, as a reader of Iceberg finds them behind the pointer.
///
/// All its records must have keys, and values that are not decoded.
struct StoredUpserts {
    /// A committed record; a tombstone has no value.
    struct Record: Hashable {
        var partition: Int32
        var epoch: Int32
        let offset: Int64
        let key: [UInt8]
        var value: [UInt8]?

        fileprivate var identity: String { "\(partition) \(key)" }
    }

    private struct Row: Equatable {
        var record: Record
        var commit: Int64
        var change: String
        var before: [UInt8]?
    }

    /// Whether any of its specs has a part.
    let hasPartitions: Bool
    private let table: [Row]
    private let changelog: [Row]
    private let binlog: [Row]

    /// Reads a copy of the store's objects, so that no fault of the store gets in the way.
    ///
    /// After a rescaling, `home` gives the partition of each key. Its histories then count as those of that partition.
    init(
        _ stored: LakeTable, in store: SimulatedStore, under root: String = "",
        home: (([UInt8]) -> Int32)? = nil
    ) throws {
        let copy = SimulatedStore()
        copy.objects = store.objects
        let key = stored.pointer.metadataKey
        let folder = TableFolder(copy, prefix: root + key.prefix { $0 != "/" })
        let metadata = try folder.load(root + key)
        func history(_ name: String) throws -> [Row] {
            let own = TableFolder(copy, prefix: folder.prefix + name)
            let file = metadata.properties["strom.history." + name] ?? ""
            return try Self.rows(of: own.load(own.prefix + file), in: own, home: home)
        }
        var rows: [Row] = try Self.rows(of: metadata, in: folder, home: nil)
        for index in rows.indices where home != nil { rows[index].record.epoch = 0 }
        hasPartitions = !metadata.partitionNames.isEmpty
        table = rows
        changelog = try history("changelog")
        binlog = try history("binlog")
    }

    /// A line for the trace.
    var sizes: String { "\(table.count) rows after \(binlog.count) changes" }

    /// How the three tables contradict each other; it must be nil behind every pointer.
    var contradiction: String? {
        var state: [String: Record] = [:]
        var changes: [Row] = []
        for row in binlog {
            let old = state[row.record.identity]?.value
            let new = row.record.value
            guard row.before == old, old != nil || new != nil,
                row.change == (old == nil ? "insert" : new == nil ? "delete" : "update")
            else { return "the binlog has \(row) for a key with the value \(old ?? [])" }
            state[row.record.identity] = new == nil ? nil : row.record
            for (value, change) in [
                (old, new == nil ? "-D" : "-U"), (new, old == nil ? "+I" : "+U"),
            ] where value != nil {
                changes.append(Row(record: row.record, commit: row.commit, change: change))
                changes[changes.count - 1].record.value = value
            }
        }
        guard changes == changelog else { return "the changelog differs from the binlog" }
        let others = Set(state.values).symmetricDifference(table.map(\.record))
        return others.isEmpty && state.count == table.count
            ? nil : "the table has \(table.count) rows and its history \(state.count): \(others)"
    }

    /// That, or how a partition differs from the newest committed records of the keys that are not deleted.
    ///
    /// A key may differ only if an unclean election has lost its last change, or the marker of its last record.
    func problem(
        in partition: Int32, against newest: [String: (offset: Offset, value: String)],
        after losses: ElectionLosses?
    ) -> String? {
        if let contradiction { return contradiction }
        let changes = binlog.map(\.record).filter { $0.partition == partition }
        guard Set(changes).count == changes.count else { return "the history repeats a record" }
        let aborted = Array(SimulatedKeyWriter.abortedValue.utf8)
        if let change = changes.first(where: { $0.value == aborted }) {
            return "the history has the aborted \(change)"
        }
        let byKey = Dictionary(grouping: changes) { String(decoding: $0.key, as: UTF8.self) }
        for key in Set(newest.keys).union(byKey.keys).sorted() {
            let own = byKey[key] ?? []
            let kept = own.last { losses?.contain($0) != true }
            if losses?.explain(key, inTable: kept, inLog: newest[key]) == true { continue }
            func fits(_ change: Record) -> Bool {
                guard let wanted = newest[key] else { return change.value == nil }
                return change.offset == wanted.offset.rawValue
                    && change.value == Array(wanted.value.utf8)
            }
            guard let last = own.last, newest[key] == nil || own.contains(where: fits),
                fits(last) || last != kept
            else {
                return
                    "\(key) ends with \(own.suffix(3)), and in the log with \(newest[key] as Any)"
            }
        }
        return nil
    }

    /// Throws unless all rows of a file and its delete file have its partition value, by which readers skip them.
    private static func check(
        _ file: DataFile, _ group: borrowing RowGroup, _ deletes: DeleteFile?,
        in metadata: TableMetadata
    ) throws {
        let parts: [PartitionSpec.Part] = try metadata.spec(id: file.specId).parts
        for (part, value) in zip(parts, file.partition) {
            let leaf: Int = group.leaves.firstIndex { $0.id == part.source.id } ?? 0
            let values: [Bound?] = group.values(of: leaf).map(part.value)
            try hold(
                "LK1", values.allSatisfy { $0 == value }, "\(file.name) has rows of other values")
        }
        guard let entry = deletes?.entry else { return }
        try hold(
            "LK1", entry.specId == file.specId && entry.partition == file.partition,
            "\(entry.name) has another partition value than its data file")
    }

    /// In the order of a replay, and without those that position deletes name.
    private static func rows(
        of metadata: TableMetadata, in folder: TableFolder, home: (([UInt8]) -> Int32)?
    ) throws -> [Row] {
        let deletes = try folder.deleteFiles(of: metadata)
        var files: [DataFile] = []
        try folder.forEachFile(of: metadata) { files.append($0) }
        var rows: [Row] = []
        for file in files {
            var gone: [Int64] = []
            if let name = deletes[metadata.url(of: file.name)]?.entry.name {
                gone = try StoredTable.group(in: folder.read(name), DeleteFile.fields).integers(
                    of: 1)
            }
            let group = try StoredTable.group(in: folder.read(file.name), metadata.fields)
            try check(file, group, deletes[metadata.url(of: file.name)], in: metadata)
            let partitions = group.numbers("__partition")
            let offsets = group.numbers("__offset")
            let epochs = group.numbers("__leader_epoch")
            let commits = group.numbers("__commit")
            let changes = group.values("__change")
            let keys = group.values("__key")
            let values = group.values("__value")
            let before = group.values("before", "__value")
            let after = group.values("after", "__value")
            for row in offsets.indices where !gone.contains(Int64(row)) {
                let record = Record(
                    partition: home?(keys[row] ?? []) ?? Int32(partitions[row]),
                    epoch: home == nil ? Int32(epochs[row]) : 0,
                    offset: offsets[row], key: keys[row] ?? [],
                    value: values[row] ?? after[row])
                let change = String(decoding: changes[row] ?? [], as: UTF8.self)
                rows.append(
                    Row(record: record, commit: commits[row], change: change, before: before[row]))
            }
        }
        return rows.sorted { (left: Row, right: Row) in
            (left.record.partition, left.commit, left.record.offset, right.change) < (
                right.record.partition, right.commit, right.record.offset, left.change
            )
        }
    }
}

extension RowGroup {
    fileprivate func numbers(_ name: String) -> [Int64] {
        guard let leaf = leaves.firstIndex(where: { $0.path == [name] }) else {
            return Array(repeating: 0, count: rowCount)
        }
        return integers(of: leaf)
    }

    fileprivate func values(_ path: String...) -> [Int: [UInt8]] {
        guard let leaf = leaves.firstIndex(where: { $0.path == path }) else { return [:] }
        var values: [Int: [UInt8]] = [:]
        forEachValue(of: leaf) { row, bytes in values[row] = bytes.array }
        return values
    }
}
