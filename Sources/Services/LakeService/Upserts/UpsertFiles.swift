import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import Fields
import Iceberg
import KafkaMessages
import KafkaProtocol
import KeyedService
import KeyedTables
import LakeColumns
import Parquet

/// The files that a leader writes for an upsert table in a round.
///
/// Each partition of the topic gets a data file for each partition value, and a delete file for each of its files that loses
/// rows. A row is found by its offset in whichever file has it, so an update can move it to another value. Each history gets one file.
final class UpsertFiles: RoundOutput {
    private(set) var uploaded: [DataFile] = []
    private(set) var removed: [DataFile] = []
    private let tableID: Uuid
    private let fields: [Field]
    /// The spec of new data files, and the leaves of its columns.
    private let spec: PartitionSpec
    private let sourceLeaves: [Int]
    private let destination: NewFiles
    private let folder: TableFolder
    /// The version on which the round rests, with the round's columns.
    private var table: TableMetadata
    private let files: [UpsertFile]
    /// An estimate of the memory for `table` and `files`.
    private let tableBytes: Int
    private let keys: PrimaryKeyResolver
    private var keyVersions: KeyVersions?
    private var columnFillers: [ColumnFiller] = []
    /// Nil unless the table unwraps.
    private var unavailable: UnavailableValues?
    private var layouts: SourceLayouts = SourceLayouts()
    /// The offset behind a truncation of the source table that the round applies, or 0.
    private var truncatedEnd: Int64 = 0
    private var histories: [HistoryFile]
    /// The index, the records and the replaced rows of the present partition.
    private var index: TableIndex?
    private var batch: UpsertBatch
    private var replaced: ReplacedRows?
    /// The partition's duplicates, which count as replaced by records with negative numbers.
    private var duplicates: [RowID] = []
    /// The forms of the partition's keys.
    private var notes: KeyStatistics?
    private let topicID: Uuid
    /// The partition's new files, and the records of the batch that are still to be copied into them.
    private var newRows: RoundFiles
    private var survivors: [Int] = []
    /// The values of the batch's records or of the moved rows, which end the partition's turn if they are many.
    private var values: PartitionValues

    /// A round ends when the histories' files have this size, which bounds the spool.
    private static let maxBytes: Int = 256 << 20
    /// The response has statistics for each column of each file, and this bounds its size.
    private static let maxColumns: Int = 50_000

    init(
        _ order: AskLakeRequest.Order, of topicID: Uuid, _ columns: TableColumns,
        _ spec: PartitionSpec, _ keys: PrimaryKeyResolver, _ destination: NewFiles
    )
        throws(LakeError)
    {
        let lake = destination.lake
        let fields = columns.fields
        guard lake.broker.image.lakeTables[order.tableId]?.pointer.version ?? 0 <= order.version
        else {
            throw .transient("the table has another commit since")
        }
        tableID = order.tableId
        self.topicID = topicID
        self.fields = fields
        self.spec = spec
        sourceLeaves = spec.sourceLeaves(in: fields)
        self.destination = destination
        folder = destination.folder.externalParent ?? destination.folder
        let external = try ExternalTable(roundKey: order.metadataKey, in: lake.store.catalog)
        do throws(TableError) {
            table =
                if let external { external.metadata } else { try folder.load(order.metadataKey) }
            files = try folder.upsertFiles(of: table)
        } catch {
            throw LakeError(error)
        }
        table.evolve(fields: fields, lastFieldId: columns.lastFieldID, partitionBy: [])
        tableBytes = 1024 * files.count + table.roundByteCount
        self.keys = keys
        unavailable = columns.unwraps ? UnavailableValues(columns) : nil
        batch = UpsertBatch(fields: fields)
        newRows = RoundFiles(fields, spec, destination)
        values = PartitionValues(for: destination)
        // An external table outlasts its pointer, whose versions begin anew after a drop.
        let commit: Int64 = (external?.metadata.lastSequenceNumber ?? order.version) + 1
        histories = TableShape(bits: order.shape).histories.map {
            HistoryFile($0, of: fields, commit: commit, destination)
        }
    }

    /// Must be called before the first record.
    func prepareFilling(from schemas: TableSchemas) async throws {
        keyVersions = try await schemas.keyVersions(for: table)
        columnFillers = try await schemas.columnFillers(for: table)
    }

    /// Gives rows that are copied from older files what those lack.
    private func fill(_ rows: inout RowGroup) throws(LakeError) {
        for filler in columnFillers { filler.fill(&rows, of: fields) }
        try DefaultFiller(of: table, fields: fields, keys: keyVersions).fill(&rows)
    }

    var fault: LakeError? { nil }

    /// The specs that the files which lose rows may have.
    var knownSpecs: [PartitionSpec] { table.knownSpecs }

    /// Adds what only a table that unwraps has to tell.
    func report(to response: inout AskLakeResponse) {
        guard let unavailable else { return }
        response.badRecords += unavailable.badRecords
        response.sourceLayouts = Array(layouts.json.text.utf8)
        response.truncatedEnd = truncatedEnd
    }

    var isFull: Bool {
        histories.reduce(0) { $0 + $1.file.byteCount } >= Self.maxBytes
            || uploaded.reduce(0) { $0 + $1.columns.count } >= Self.maxColumns
    }

    func noteMemory() {
        newRows.noteMemory()
        let own: Int = 2 * batch.byteCount + values.byteCount + tableBytes
        destination.memory.byteCount = histories.reduce(own) { $0 + $1.file.rows.memoryByteCount }
    }

    func prepare(_ partition: Int32) throws(LakeError) -> Bool {
        if index == nil {
            layouts.beginPartition()
            notes = destination.lake.broker.image.topics[topicID]?.newNotes(partition)
            let own = files.filter { $0.partition == partition }
            guard !own.isEmpty else { return false }
            index = try TableIndex(
                of: own, in: table, folder, keys, destination.lake.indexes.claim(of: tableID)
            )
        }
        destination.memory.byteCount += destination.rowBytes
        defer { noteMemory() }
        return try index?.catchUp() ?? false
    }

    func append(_ record: borrowing Record, at place: RowOrigin, with writer: inout RowWriter)
        -> Bool?
    {
        guard batch.byteCount < destination.rowBytes, !batch.truncates, !values.isFull else {
            return nil
        }
        if unavailable != nil, record.key == nil, writer.event(record, at: place) == .truncation,
            destination.lake.broker.image.appliesTruncations(of: topicID)
        {
            guard batch.entries.isEmpty else { return nil }
            batch.truncate(by: record, at: place, with: &writer)
            truncatedEnd = place.offset + 1
            return true
        }
        let isGood: Bool = batch.append(record, at: place, with: &writer, keys)
        if !spec.parts.isEmpty, !record.deletesKey {
            values.insert(
                zip(spec.parts, sourceLeaves).map {
                    $0.value(for: batch.held.rows.lastValue(of: $1))
                })
        }
        if unavailable != nil, record.value != nil, let time = place.microseconds,
            !writer.layout.isEmpty
        {
            layouts.note(writer.layout, atMicroseconds: time)
        }
        if let key = record.key { notes?.add(key, keys.form, at: place.offset) }
        return isGood
    }

    func settle() throws(LakeError) -> Bool {
        defer { noteMemory() }
        guard var replaced = replaced.take() else {
            defer { if duplicates.isEmpty { index = nil } }
            guard !batch.entries.isEmpty else { return try uploadNewRows() }
            if let notes {
                destination.lake.broker.service(KeyedTopics.self)?.watch.take(notes, of: topicID)
            }
            guard !batch.truncates else {
                self.replaced = ReplacedRows(allOf: index?.files ?? [], in: folder)
                return true
            }
            duplicates = try index?.duplicates() ?? []
            var wanted: [RowID: WantedRow] = try index?.rows(of: batch.firsts) ?? [:]
            for (number, row) in duplicates.enumerated() where wanted[row] == nil {
                wanted[row] = WantedRow(record: ~number, valueHash: 0)
            }
            self.replaced = ReplacedRows(wanted, among: index?.files ?? [], in: folder)
            return true
        }
        guard !replaced.isAtEnd else {
            try index.take()?.forget(
                duplicates.indices.filter { !replaced.found.contains(~$0) }.map { duplicates[$0] })
            duplicates = []
            try endBatch(besides: replaced.found)
            return true
        }
        if let (file, deleted) = try replaced.proceed(noteReplaced) {
            try delete(deleted, in: file)
        }
        self.replaced = replaced
        return true
    }

    private func delete(_ deleted: DeletionVector, in file: UpsertFile) throws(LakeError) {
        if let old = file.deletes { removed.append(old.entry) }
        if deleted.count == file.data.rowCount {
            removed.append(file.data)
        } else {
            uploaded.append(try destination.upload(deleted, of: file, in: table).entry)
        }
    }

    /// Begins to move the rows of a child out of its parent's files.
    func rows(movingTo child: Int32) throws(LakeError) -> MovedRows {
        guard let scaling = destination.lake.broker.image.topics[topicID]?.scaling,
            let step = scaling.steps.first(where: { $0.children ~= child }),
            let hash = KeyPartitioner(rawValue: scaling.partitioner)
        else { throw .transient("its leader has not seen its rescaling") }
        return MovedRows(
            to: child,
            by: PartitionKeyFilter(hash, partition: child, of: Int(step.children.upperBound)),
            from: files.filter { $0.partition == child % step.children.lowerBound }, in: folder)
    }

    /// Moves some of them into the partition's new files, or returns false; ``settle()`` stores those.
    func move(_ moved: inout MovedRows) throws(LakeError) -> Bool {
        defer { noteMemory() }
        guard !moved.isComplete, !moved.isBetweenFiles || !newRows.isFull && !values.isFull else {
            return false
        }
        if let (old, deleted) = try moved.proceed(with: fields, takeMoved) {
            try delete(deleted, in: old)
        }
        return true
    }

    /// Adds the first rows for whose values the round has room, and returns their number.
    private func takeMoved(_ held: HeldRows) throws(LakeError) -> Int {
        try fill(&held.rows)
        var count: Int = 0
        for value in spec.values(of: held.rows, sourceLeaves) where !values.isFull {
            values.insert(value)
            count += 1
        }
        try newRows.append(Array(0..<count), of: held)
        return count
    }

    func uploadNext() throws(LakeError) -> Bool {
        guard let last = histories.popLast() else { return false }
        guard !last.isEmpty else { return true }
        let (name, summary) = try destination.upload(last.file, into: last.history.subfolder)
        uploaded.append(DataFile(name: name, specId: spec.id, partition: [], summary: summary))
        return true
    }

    /// Applies the changes that replace rows in the table's files.
    private func noteReplaced(in live: LiveRows, _ rows: [Int], by records: [Int]) throws(LakeError)
    {
        let isIncomplete = records.contains { unavailable?.occur(in: (batch.held, $0)) == true }
        guard isIncomplete || !histories.isEmpty else {
            for record in records { try apply(from: record, replacing: nil) }
            return
        }
        destination.memory.byteCount += 3 * live.byteCount
        let old = HeldRows(fields: fields)
        try live.copy(rows, into: &old.rows)
        try fill(&old.rows)
        for (row, record) in records.enumerated() { try apply(from: record, replacing: (old, row)) }
    }

    /// Adds all records of a key to the histories, and the last one to the table.
    private func apply(from first: Int, replacing stored: HistoryFile.Row?) throws(LakeError) {
        var old = stored
        var next: Int? = first
        while let record = next {
            let entry = batch.entries[record]
            let own: HistoryFile.Row = (batch.held, record)
            let row = unavailable?.completing(own, from: old) ?? own
            for history in histories {
                try history.add(
                    row, isTombstone: entry.isTombstone, replacing: old, hasKey: !batch.truncates)
            }
            old = entry.isTombstone ? nil : row
            next = entry.next
        }
        guard let last = old else { return }
        guard last.held !== batch.held else { return survivors.append(last.number) }
        // A completed row can be far larger than its record, so it does not wait for the others.
        try newRows.append([last.number], of: last.held)
    }

    /// Applies the changes of the keys that had no row, and copies the new rows into their files.
    private func endBatch(besides applied: Set<Int>) throws(LakeError) {
        for (record, entry) in batch.entries.enumerated()
        where entry.isFirst && !applied.contains(record) {
            try apply(from: record, replacing: nil)
        }
        try newRows.append(survivors.sorted(by: <), of: batch.held)
        survivors = []
        batch = UpsertBatch(fields: fields)
    }

    /// Does a step towards storing the partition's new files, or returns false and is ready for the next partition.
    private func uploadNewRows() throws(LakeError) -> Bool {
        let count: Int = newRows.uploaded.count
        guard try newRows.uploadNext() else {
            newRows = RoundFiles(fields, spec, destination)
            values = PartitionValues(for: destination)
            return false
        }
        uploaded += newRows.uploaded[count...]
        return true
    }
}

extension MetadataImage {
    /// Whether a truncation empties the table of a topic; with several partitions, nothing says which rows are older than it.
    func appliesTruncations(of topic: Uuid) -> Bool {
        topics[topic]?.partitions.count == 1
    }
}
