import Iceberg
import KeyStores

/// Leads from the keys of one partition of an upsert table to their rows.
///
/// It learns only from committed files, so a round that fails leaves nothing to undo. It forgets no key: an entry may
/// name a row that is deleted or gone.
final class TableIndex {
    /// How far it has come; it is stored behind the entries that it stands for.
    private struct Progress {
        /// The newest snapshot from which it has learned, and that one's committer.
        var snapshot: Int64 = 0
        var committer: String = ""
        /// It has the rows of all files up to this number, and so many row groups of the file with this name.
        var sequenceNumber: Int64 = 0
        var file: String = ""
        var rowGroups: Int64 = 0
        var entryCount: Int64 = 0

        var bytes: [UInt8] {
            [UInt8](numbers: [snapshot, sequenceNumber, rowGroups, entryCount])
                + "\(committer) \(file)".utf8
        }

        init() {}

        init(_ bytes: [UInt8]) {
            (snapshot, sequenceNumber) = (bytes.number(0), bytes.number(1))
            (rowGroups, entryCount) = (bytes.number(2), bytes.number(3))
            let text = String(decoding: bytes.dropFirst(32), as: UTF8.self)
            committer = String(text.prefix { $0 != " " })
            file = String(text.dropFirst(committer.count + 1))
        }
    }

    /// Those of the partition, the oldest first.
    let files: [UpsertFile]
    private let folder: TableFolder
    private let claim: IndexStores.Claim
    /// What the keys of its entries begin with, and the key of its progress.
    private let partition: Int64
    private var progress: Progress = Progress()
    private var open: LiveRows?

    /// It begins anew with more entries than these and two for each row.
    private static let spareEntries: Int64 = 100_000
    private static let batchEntries: Int = 4096

    /// There must be a file.
    init(
        of files: [UpsertFile], in table: TableMetadata, _ folder: TableFolder,
        _ claim: IndexStores.Claim
    ) throws(LakeFault) {
        (self.files, self.folder, self.claim) = (files, folder, claim)
        partition = Int64(files[0].partition)
        let most: Int64 = files.reduce(Self.spareEntries) { $0 &+ 2 * $1.liveRowCount }
        try claim.use { store throws(KeyStoreError) in
            guard let bytes = try store.get([UInt8](numbers: [partition])) else { return }
            let stored = Progress(bytes)
            // A table from a backup gives its sequence numbers again.
            if table.committer(of: stored.snapshot) == stored.committer[...],
                stored.entryCount <= most
            {
                progress = stored
                return
            }
            var batch = KeyBatch()
            batch.remove(
                from: [UInt8](numbers: [partition]), below: [UInt8](numbers: [partition + 1]))
            try store.write(batch)
        }
        progress.snapshot = table.lastSequenceNumber
        progress.committer = String(table.committer(of: table.lastSequenceNumber) ?? "")
    }

    /// Learns the keys of one row group; false if it has all.
    ///
    /// A merged file has the number of its newest rows, so it is read only if those are new.
    func catchUp() throws(LakeFault) -> Bool {
        guard
            let file = files.first(where: { $0.data.sequenceNumber ?? 0 > progress.sequenceNumber })
        else { return false }
        var live =
            if let open { open } else { try LiveRows(file.data, without: file.deletes, in: folder) }
        while progress.file == file.data.name, live.rowGroup < progress.rowGroups, !live.isAtEnd {
            live.advance()
        }
        if !live.isAtEnd {
            let keys = try live.keys()
            for start in stride(from: 0, to: keys.count, by: Self.batchEntries) {
                try write(keys[start...].prefix(Self.batchEntries))
            }
            live.advance()
        }
        (progress.file, progress.rowGroups) = (file.data.name, Int64(live.rowGroup))
        if live.isAtEnd { progress.sequenceNumber = file.data.sequenceNumber ?? 0 }
        open = live.isAtEnd ? nil : live
        try write([])
        return true
    }

    /// The rows that it names for the keys of some records, each with its record.
    func rows(of keys: [(key: KeyHash, record: Int)]) throws(LakeFault) -> [RowID: Int] {
        var rows: [RowID: Int] = [:]
        try claim.use { store throws(KeyStoreError) in
            for (key, record) in keys {
                guard let value = try store.get(stored(key)) else { continue }
                rows[RowID(epoch: value.number(0), offset: value.number(1))] = record
            }
        }
        return rows
    }

    private func write(_ entries: ArraySlice<(key: KeyHash, row: RowID)>) throws(LakeFault) {
        try claim.use { store throws(KeyStoreError) in
            var batch = KeyBatch()
            for (hash, row) in entries {
                let (key, value) = (stored(hash), [UInt8](numbers: [row.epoch, row.offset]))
                let old = try store.get(key)
                if old == nil { progress.entryCount += 1 }
                if old != value { batch.put(key, value) }
            }
            batch.put([UInt8](numbers: [partition]), progress.bytes)
            try store.write(batch)
        }
    }

    private func stored(_ key: KeyHash) -> [UInt8] {
        [UInt8](numbers: [partition, key.high, key.low])
    }
}
