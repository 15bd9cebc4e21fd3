import Parquet
import Spooling

/// A data file that is being written: rows in memory, and before them row groups in a spool.
final class FileWriter {
    var rows: RowGroup
    private let fields: [Field]
    private let spool: Spool
    private let scratch: HeldMemory
    private var writer: ParquetWriter
    private var body = SpooledFile()

    /// Up to so many encoded bytes stay in memory, so a small file never touches the disk.
    private static let maxTailBytes = 256 << 10

    init(fields: [Field], _ spool: Spool, _ scratch: HeldMemory) {
        self.fields = fields
        self.spool = spool
        self.scratch = scratch
        rows = RowGroup(fields: fields)
        writer = ParquetWriter(fields: fields)
    }

    /// The size of the row groups that are written.
    var byteCount: Int { body.count }

    /// Writes the rows as a row group.
    func endRowGroup(keepingMemory: Bool) throws(LakeError) {
        try writeRows()
        try spill(beyond: 0)
        if !keepingMemory { rows = RowGroup(fields: fields) }
    }

    /// Writes the remaining rows and the footer.
    func finish() throws(LakeError) -> (summary: FileSummary, body: SpooledFile) {
        try writeRows()
        rows = RowGroup(fields: [])
        let summary = try writer.finish { bytes throws(LakeError) in try take(bytes) }
        return (summary, body)
    }

    private func writeRows() throws(LakeError) {
        // A large value is copied four times: as a page, compressed, in its chunk, and in the tail.
        scratch.byteCount = 4 * rows.byteCount
        defer { scratch.byteCount = 0 }
        try writer.write(&rows) { bytes throws(LakeError) in try take(bytes) }
    }

    private func take(_ bytes: RawSpan) throws(LakeError) {
        body.append(bytes)
        try spill(beyond: Self.maxTailBytes)
    }

    private func spill(beyond count: Int) throws(LakeError) {
        if body.tail.count > count { try spool.keep(tailOf: &body) }
    }
}
