import Iceberg
import KeyValueStores
import LakeColumns
import Parquet
import Spooling

/// Maps the keys of one partition of an upsert table to their rows, and to the hashes of those rows' partition values.
///
/// It learns only from committed files, so a round that fails leaves nothing to undo. It forgets no key: an entry may
/// name a row that is deleted or gone.
///
/// When the identity of keys changes, the index is built again, and may then meet two live rows of one key. It lists the
/// older one as a *duplicate*, until a round no longer finds it.
final class TableIndex {
    /// How far the index has come; it is written after the entries that it covers.
    private struct Progress {
        /// The newest snapshot from which it has learned, and that one's committer followed by ``PrimaryKeyResolver/mark``.
        var snapshot: Int64 = 0
        var committer: String = ""
        /// The index has the rows of all files up to this number, and those of the next number up to the first
        /// `rowGroups` row groups of the file that has the label `file`.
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
            snapshot = bytes.number(0)
            sequenceNumber = bytes.number(1)
            rowGroups = bytes.number(2)
            entryCount = bytes.number(3)
            let text = String(decoding: bytes.dropFirst(32), as: UTF8.self)
            committer = String(text.prefix { $0 != " " })
            file = String(text.dropFirst(committer.count + 1))
        }
    }

    /// The files of the partition, the oldest first.
    let files: [UpsertFile]
    private let folder: TableFolder
    private let identities: PrimaryKeyResolver
    private let claim: IndexStores.Claim
    /// The partition's number, which is the prefix of its entries' keys and the whole key of its progress.
    private let partition: Int64
    private var progress: Progress = Progress()
    /// The files up to this number were there when the index was begun, so only they can have duplicates.
    private var firstSequenceNumber: Int64 = 0
    /// The files that it has yet to read, and the reader of the first one.
    private var unread: ArraySlice<(label: String, file: UpsertFile)> = []
    private var open: LiveRows?

    /// The index is built again when it has more entries than these plus two for each row, which drops deleted keys.
    private static let spareEntries: Int64 = 100_000
    /// This bounds the memory of one write to the store.
    private static let batchEntries: Int = 4096
    /// This bounds the memory of a round.
    private static let maxDuplicates: Int = 50_000

    /// Opens the index of a partition; `files` must not be empty.
    init(
        of files: [UpsertFile], in table: TableMetadata, _ folder: TableFolder,
        _ identities: PrimaryKeyResolver, _ claim: IndexStores.Claim
    ) throws(LakeError) {
        self.files = files
        self.folder = folder
        self.identities = identities
        self.claim = claim
        partition = Int64(files[0].partition)
        let maxEntries: Int64 = files.reduce(Self.spareEntries) { $0 &+ 2 * $1.liveRowCount }
        try claim.use { store throws(KeyValueStoreError) in
            let stored: Progress? = try store.get([UInt8](numbers: [partition])).map(Progress.init)
            // A table that continues from a backup reuses sequence numbers, so the committer must match too.
            if let stored, let committer = table.committer(of: stored.snapshot),
                String(committer) + identities.mark == stored.committer,
                stored.entryCount <= maxEntries
            {
                progress = stored
                firstSequenceNumber = try store.get(duplicatesKey)?.number(0) ?? 0
                return
            }
            firstSequenceNumber = table.lastSequenceNumber
            var batch = KeyBatch()
            if stored != nil {
                batch.remove(
                    from: [UInt8](numbers: [partition]), below: [UInt8](numbers: [partition + 1]))
            }
            batch.put(duplicatesKey, [UInt8](numbers: [firstSequenceNumber]))
            try store.write(batch)
        }
        progress.snapshot = table.lastSequenceNumber
        progress.committer =
            String(table.committer(of: table.lastSequenceNumber) ?? "") + identities.mark
        unread = Self.labelled(files.filter { $0.sequenceNumber > progress.sequenceNumber })[...]
        if let index = unread.firstIndex(where: { $0.label == progress.file }) {
            unread = unread[index...]
        }
    }

    /// Gives each file a label that changes with any file of its sequence number.
    ///
    /// A commit adds a file for each partition value. A merge can give unread rows a place before the file that the
    /// index has reached among them, so all files of that number are then read again.
    private static func labelled(_ files: [UpsertFile]) -> [(label: String, file: UpsertFile)] {
        let hashes: [Int64: Int64] = Dictionary(grouping: files, by: \.sequenceNumber).mapValues {
            KeyHash(of: $0.flatMap(\.data.name.utf8)).high
        }
        return files.map { ("\(hashes[$0.sequenceNumber] ?? 0):\($0.data.name)", $0) }
    }

    /// Adds the keys of one row group, or returns false if the index is up to date.
    ///
    /// A merged file has the number of its newest rows, so it is read only if those are new.
    func catchUp() throws(LakeError) -> Bool {
        guard let (label, file) = unread.first else { return false }
        var live =
            if let open { open } else { try LiveRows(file.data, without: file.deletes, in: folder) }
        while progress.file == label, live.rowGroup < progress.rowGroups, !live.isAtEnd {
            live.advance()
        }
        if !live.isAtEnd {
            let keys = try live.keys(by: identities)
            for start in stride(from: 0, to: keys.count, by: Self.batchEntries) {
                try write(
                    keys[start...].prefix(Self.batchEntries), valueHash: file.valueHash,
                    mayRepeat: file.sequenceNumber <= firstSequenceNumber)
            }
            live.advance()
        }
        progress.file = label
        progress.rowGroups = Int64(live.rowGroup)
        if live.isAtEnd { unread = unread.dropFirst() }
        if unread.first?.file.sequenceNumber != file.sequenceNumber {
            progress.sequenceNumber = file.sequenceNumber
        }
        open = live.isAtEnd ? nil : live
        try write([], valueHash: 0, mayRepeat: false)
        return true
    }

    /// Looks up the keys of some records, and returns each row that it finds with its record.
    func rows(of keys: [(key: KeyHash, record: Int)]) throws(LakeError) -> [RowID: WantedRow] {
        var rows: [RowID: WantedRow] = [:]
        try claim.use { store throws(KeyValueStoreError) in
            for (key, record) in keys {
                guard let value = try store.get(stored(key)) else { continue }
                rows[RowID(epoch: value.number(0), offset: value.number(1))] = WantedRow(
                    record: record, valueHash: value.number(2))
            }
        }
        return rows
    }

    /// Returns some of the rows that a newer row of the same key should have replaced.
    func duplicates() throws(LakeError) -> [RowID] {
        var rows: [RowID] = []
        try claim.use { store throws(KeyValueStoreError) in
            try store.scan(from: duplicatesKey + [0], below: duplicatesKey + [0xff]) { key, _ in
                if key.count == 32 {
                    rows.append(RowID(epoch: key.number(2), offset: key.number(3)))
                }
                return rows.count < Self.maxDuplicates
            }
        }
        return rows
    }

    /// Forgets duplicates that the table's committed files no longer have.
    func forget(_ duplicates: [RowID]) throws(LakeError) {
        var batch: KeyBatch = KeyBatch()
        for row in duplicates {
            batch.remove(duplicatesKey + [UInt8](numbers: [row.epoch, row.offset]))
        }
        try claim.use { store throws(KeyValueStoreError) in try store.write(batch) }
    }

    /// The key of ``firstSequenceNumber``, and the prefix of the duplicates.
    private var duplicatesKey: [UInt8] { [UInt8](numbers: [partition, 0]) }

    private func write(
        _ entries: ArraySlice<(key: KeyHash, row: RowID)>, valueHash: Int64, mayRepeat: Bool
    )
        throws(LakeError)
    {
        try claim.use { store throws(KeyValueStoreError) in
            var batch = KeyBatch()
            var written: [KeyHash: [UInt8]] = [:]
            for (hash, row) in entries {
                let key = stored(hash)
                var value = [UInt8](numbers: [row.epoch, row.offset])
                let idByteCount: Int = value.count
                if valueHash != 0 { value += [UInt8](numbers: [valueHash]) }
                var old: [UInt8]? = written[hash]
                if old == nil { old = try store.get(key) }
                if old == nil { progress.entryCount += 1 }
                if mayRepeat, var older = old, !value.starts(with: older.prefix(idByteCount)) {
                    if value.lexicographicallyPrecedes(older) { swap(&value, &older) }
                    batch.put(duplicatesKey + older.prefix(idByteCount), [0])
                }
                if mayRepeat { written[hash] = value }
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

extension UpsertFile {
    /// A hash of its partition value that may be stored; 0 if it has none.
    var valueHash: Int64 {
        guard !data.partition.isEmpty else { return 0 }
        var bytes: [UInt8] = []
        for part in data.partition {
            if case .bytes(let text)? = part { bytes += text }
            if case .integer(let number)? = part { bytes += String(number).utf8 }
            bytes.append(0)
        }
        return KeyHash(of: bytes).high | 1
    }
}
