import Iceberg
import KafkaProtocol
import LakeColumns
import Parquet

/// The files that a leader writes in a round, one for each partition value.
///
/// An open file has buffers for each leaf column, so only the first values get one at once. The rows of the others wait in
/// ``RowSpillBuckets``, and their files are written one after the other at the end. All rows share the job's memory: when it is used
/// up, the open file with the most bytes of rows writes a row group.
final class RoundFiles: RoundOutput {
    private let fields: [Field]
    private let spec: PartitionSpec
    private let sourceLeaves: [Int]
    /// Whether a partition value is known only once its record is decoded.
    private let decodesSources: Bool
    private let destination: NewFiles
    private let memory: HeldMemory
    private var values: PartitionValues
    /// The partition value of the last record, and its place among the values.
    private var value: PartitionValue
    private var current: Int?
    /// The files of the first values that are not uploaded.
    private var open: [FileWriter] = []
    private let maxOpenFiles: Int
    private let buckets: RowSpillBuckets
    private(set) var uploaded: [DataFile] = []
    /// The size of the open files' rows in memory, and how many row groups they have written.
    private var rowBytes = 0
    private var rowGroupCount = 0
    private let leafCount: Int
    private(set) var fault: LakeError?

    /// A round ends at these limits, which bound the spool and the memory for the files' footers.
    private static let maxBytes = 256 << 20
    private static let maxChunks = 50_000
    /// A larger key or value is not tried in the current file, whose buffers would keep the room of a discarded row.
    private static let maxTriedBytes: Int = 4096
    /// Maintenance and readers that follow a table choose files by the bounds of these columns.
    private static let searchedColumns: [RecordColumn] = [
        .partition, .leaderEpoch, .offset, .timestamp, .schemaID,
    ]

    init(_ fields: [Field], _ spec: PartitionSpec, _ destination: NewFiles) {
        self.fields = fields
        self.spec = spec
        sourceLeaves = spec.sourceLeaves(in: fields)
        let known: [Int] = [RecordColumn.partition, .offset, .timestamp].map { $0.id }
        decodesSources = spec.parts.contains { !known.contains($0.source.id) }
        self.destination = destination
        memory = HeldMemory(in: destination.lake.context.memory)
        values = PartitionValues(for: destination)
        value = spec.parts.map { _ in nil }
        leafCount = ColumnType.struct(fields).leafCount
        maxOpenFiles = max(16, min(256, 8192 / leafCount))
        buckets = RowSpillBuckets(
            fields: fields, destination.spool, maxHeldBytes: destination.rowBytes / 2)
    }

    var isFull: Bool {
        let groups: Int = rowGroupCount + buckets.addedBytes / destination.rowBytes
        return groups * leafCount >= Self.maxChunks || buckets.isFull
            || open.reduce(buckets.spooledBytes) { $0 + $1.byteCount } >= Self.maxBytes
    }

    func append(_ record: borrowing Record, at place: RowOrigin, with writer: inout RowWriter)
        -> Bool?
    {
        do throws(LakeError) {
            if decodesSources {
                if let bytes = record.value, bytes.byteCount > Self.maxTriedBytes { current = nil }
                if let bytes = record.key, bytes.byteCount > Self.maxTriedBytes { current = nil }
                let isGood: Bool? = try add(to: current ?? maxOpenFiles) {
                    appendIfCurrent(record, at: place, with: &writer, to: &$0)
                }
                if isGood != nil { return isGood }
            } else {
                for index in spec.parts.indices {
                    let id: Int = spec.parts[index].source.id
                    note(writer.value(ofField: id, in: record, at: place), of: index)
                }
            }
            if current == nil {
                let hasRoom: Bool = open.count < maxOpenFiles || !values.isFull
                current = hasRoom ? self.place(of: value) : values[value]
            }
            guard let current else { return nil }
            return try add(to: current) { writer.append(record, at: place, to: &$0) }
        } catch {
            fault = error
            return nil
        }
    }

    /// Decodes a record into the rows of the current value, which most records share with the one before.
    ///
    /// If it has another value, this notes that value, discards the row, and returns nil.
    private func appendIfCurrent(
        _ record: borrowing Record, at place: RowOrigin, with writer: inout RowWriter,
        to rows: inout RowGroup
    ) -> Bool? {
        let isGood: Bool = writer.begin(record, at: place, in: &rows)
        for index in sourceLeaves.indices {
            note(rows.openValue(of: sourceLeaves[index]), of: index)
        }
        guard current != nil else {
            rows.discardRow()
            return nil
        }
        rows.endRow()
        return isGood
    }

    /// Takes the source of one part of a record's partition value.
    private func note(_ source: Bound?, of index: Int) {
        let own: Bound? = spec.parts[index].value(for: source)
        guard own != value[index] else { return }
        value[index] = own
        current = nil
    }

    /// Adds copies of the rows with these ascending numbers; the caller must limit how many values they have.
    func append(_ chosen: [Int], of held: HeldRows) throws(LakeError) {
        guard !chosen.isEmpty else { return }
        guard !spec.parts.isEmpty else {
            return try add(to: place(of: [])) { $0.append(rows: chosen, of: held.rows) }
        }
        let own: [PartitionValue] = spec.values(of: held.rows, sourceLeaves)
        for row in chosen {
            try add(to: place(of: own[row])) {
                $0.append(leaves: 0..<leafCount, of: (held, row), to: 0)
                $0.endRow()
            }
        }
    }

    /// Has `write` add rows for the value at a place; at most one if the table is partitioned.
    @inline(__always) private func add<Result>(
        to place: Int, _ write: (inout RowGroup) -> Result
    ) throws(LakeError) -> Result {
        let result: Result
        if place < maxOpenFiles {
            let file: FileWriter = open[place]
            let before: Int = file.rows.byteCount
            result = write(&file.rows)
            rowBytes += file.rows.byteCount - before
        } else {
            result = write(&buckets.row)
            if buckets.row.rowCount > 0 { try buckets.add(to: place - maxOpenFiles) }
        }
        if rowBytes >= maxRowBytes { try makeRoom() }
        return result
    }

    private var maxRowBytes: Int { destination.rowBytes - buckets.heldBytes }

    private func place(of value: PartitionValue) -> Int {
        let place: Int = values.insert(value)
        if place == open.count, place < maxOpenFiles { open.append(destination.newFile(fields)) }
        return place
    }

    private func makeRoom() throws(LakeError) {
        guard let file = open.max(by: { $0.rows.byteCount < $1.rows.byteCount }) else { return }
        noteMemory()
        rowBytes -= file.rows.byteCount
        rowGroupCount += 1
        try file.endRowGroup(keepingMemory: open.count == 1)
    }

    func noteMemory() {
        let statistics: Int = uploaded.count * (uploaded.first?.statisticsByteCount ?? 0)
        memory.byteCount = open.reduce(values.byteCount + statistics + buckets.memoryByteCount) {
            $0 + $1.rows.memoryByteCount
        }
    }

    func uploadNext() throws(LakeError) -> Bool {
        let place = uploaded.count
        guard place < values.all.count else { return false }
        if open.isEmpty { open.append(destination.newFile(fields)) }
        let file = open[0]
        while place >= maxOpenFiles, try buckets.move(from: place - maxOpenFiles, to: &file.rows) {
            guard file.rows.byteCount >= maxRowBytes else { continue }
            noteMemory()
            try file.endRowGroup(keepingMemory: true)
            return true
        }
        noteMemory()
        let (name, summary) = try destination.upload(open.removeFirst())
        var new = DataFile(
            name: name, specId: spec.id, partition: values.all[place], summary: summary)
        if values.all.count > maxOpenFiles { new.columns = fitting(new.columns) }
        uploaded.append(new)
        return true
    }

    /// Returns the statistics that a file needs, and those of the first columns for which all files have room.
    ///
    /// The last column tells the other formats which schema a file has. The file's own footer has all statistics.
    private func fitting(_ columns: [DataFile.Column]) -> [DataFile.Column] {
        let needed: [Int] =
            Self.searchedColumns.map { $0.id } + spec.parts.map { $0.source.id }
            + columns.suffix(1).map { $0.id }
        let count: Int = destination.rowBytes / DataFile.columnBytes / values.all.count
        return columns.prefix(count) + columns.dropFirst(count).filter { needed.contains($0.id) }
    }

    func prepare(_ partition: Int32) -> Bool { false }

    func settle() -> Bool { false }

    var removed: [DataFile] { [] }
}

extension DataFile {
    /// An estimate of the memory for a column's statistics, with their copy in a response.
    fileprivate static let columnBytes = 256

    var statisticsByteCount: Int { Self.columnBytes * columns.count }
}
