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
    private let destination: NewFiles
    /// The values in the order of their first rows, the place of each in that order, and the memory that they need.
    private var values: [PartitionValue] = []
    private var places: [PartitionValue: Int] = [:]
    private var valueBytes = 0
    /// The partition value of the last row, and its place.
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

    /// A round ends at these limits, which bound the spool, the memory for the files' footers, and the time of the uploads.
    private static let maxBytes = 256 << 20
    private static let maxChunks = 50_000
    private static let maxFiles = 10_000
    /// An estimate of the memory for a value, its spill bucket and its file's description, without statistics.
    private static let minValueBytes = 512
    /// Maintenance and readers that follow a table choose files by the bounds of these columns.
    private static let searchedColumns: [RecordColumn] = [
        .partition, .leaderEpoch, .offset, .timestamp, .schemaID,
    ]

    init(_ fields: [Field], _ spec: PartitionSpec, _ destination: NewFiles) {
        self.fields = fields
        self.spec = spec
        self.destination = destination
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
        for index in spec.parts.indices {
            let source = writer.value(ofField: spec.parts[index].source.id, in: record, at: place)
            let own = spec.parts[index].value(for: source)
            if own != value[index] {
                value[index] = own
                current = nil
            }
        }
        if current == nil { current = places[value] ?? addValue() }
        guard let current else { return nil }
        do throws(LakeError) {
            let isGood: Bool
            if current < maxOpenFiles {
                let file = open[current]
                let before = file.rows.byteCount
                isGood = writer.append(record, at: place, to: &file.rows)
                rowBytes += file.rows.byteCount - before
            } else {
                isGood = writer.append(record, at: place, to: &buckets.row)
                try buckets.add(to: current - maxOpenFiles)
            }
            if rowBytes >= maxRowBytes { try makeRoom() }
            return isGood
        } catch {
            fault = error
            return nil
        }
    }

    private var maxRowBytes: Int { destination.rowBytes - buckets.heldBytes }

    /// Returns the place of the new value; nil if the round has no room for it.
    private func addValue() -> Int? {
        if open.count < maxOpenFiles {
            open.append(destination.newFile(fields))
        } else if values.count >= Self.maxFiles || valueBytes >= destination.rowBytes / 2 {
            return nil
        }
        valueBytes += Self.minValueBytes
        for case .bytes(let bytes)? in value { valueBytes += bytes.count }
        places[value] = values.count
        values.append(value)
        return values.count - 1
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
        destination.memory.byteCount = open.reduce(
            valueBytes + statistics + buckets.memoryByteCount
        ) {
            $0 + $1.rows.memoryByteCount
        }
    }

    func uploadNext() throws(LakeError) -> Bool {
        let place = uploaded.count
        guard place < values.count else { return false }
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
        var new = DataFile(name: name, specId: spec.id, partition: values[place], summary: summary)
        if values.count > maxOpenFiles { new.columns = fitting(new.columns) }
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
        let count: Int = destination.rowBytes / DataFile.columnBytes / values.count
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
