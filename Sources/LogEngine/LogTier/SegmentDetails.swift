import Bytes
import Encoding
import KafkaProtocol
import LogEngine

/// The footer of a segment in the object store: its chunks, aborted transactions and producers.
///
/// After the header of ``ChecksummedFrame`` it has these fields, all big-endian:
///
/// | bytes | |
/// |---|---|
/// | 4 | number of chunks, then for each of them: |
/// | 8, 8, 8 | position in the object, first offset, largest timestamp |
/// | 4 | number of aborted transactions, then each as in a `.txnindex` |
/// | rest | the producers at the end of the segment, as in a `.snapshot` |
struct SegmentDetails: Sendable, Equatable {
    /// Whole batches that are read together.
    struct Chunk: Sendable, Equatable {
        let position: Int
        let baseOffset: Offset
        /// An upper bound on the timestamps of the chunk's records; -1 if none has a timestamp.
        var largestTimestamp: Int64
    }

    /// A chunk is not larger, unless it has only one batch.
    static let maxChunkBytes = 2 << 20

    var chunks: [Chunk] = []
    /// All aborted transactions with records in the segment, in the order of their markers.
    var aborted: [AbortedTransaction] = []
    /// A snapshot of the producers.
    var producers: [UInt8] = []

    init() {}

    /// Adds a batch that lies at `position`.
    mutating func note(_ header: RecordBatchHeader, at position: Int) {
        let timestamp = header.recordCount > 0 ? header.maxTimestamp : -1
        if let last = chunks.last, position + header.byteCount - last.position <= Self.maxChunkBytes
        {
            chunks[chunks.count - 1].largestTimestamp = max(last.largestTimestamp, timestamp)
        } else {
            chunks.append(
                Chunk(
                    position: position, baseOffset: header.baseOffset,
                    largestTimestamp: timestamp))
        }
    }

    /// The number of the chunk that holds `offset`.
    func chunk(holding offset: Offset) -> Int {
        max(0, chunks.partitionPoint { $0.baseOffset <= offset } - 1)
    }

    /// The bytes of a chunk in the object of its segment.
    func range(of chunk: Int, in segment: TieredSegment) -> Range<Int> {
        let end = chunk + 1 < chunks.count ? chunks[chunk + 1].position : segment.byteCount
        return chunks[chunk].position..<end
    }

    /// The offset after the last record of a chunk, or a later one before the next chunk.
    func end(of chunk: Int, in segment: TieredSegment) -> Offset {
        chunk + 1 < chunks.count ? chunks[chunk + 1].baseOffset : segment.endOffset
    }

    // MARK: Bytes

    /// What the object holds behind the batches.
    var bytes: [UInt8] {
        var writer = ChecksummedFrame.writer(
            .details, capacity: 8 + chunks.count * 24 + aborted.count * 34 + producers.count)
        writer.write(Int32(chunks.count))
        for chunk in chunks {
            writer.write(Int64(chunk.position))
            writer.write(chunk.baseOffset.rawValue)
            writer.write(chunk.largestTimestamp)
        }
        writer.write(Int32(aborted.count))
        var rows: [UInt8] = []
        for row in aborted { row.append(to: &rows) }
        writer.write(rows)
        writer.write(producers)
        return ChecksummedFrame.seal(writer)
    }

    /// Reads the details of a segment; nil if they are damaged, or do not fit it.
    init?(_ bytes: [UInt8], of segment: TieredSegment) {
        let span = unsafe bytes.span.bytes
        var reader = ByteReader(span)
        ChecksummedFrame.open(.details, &reader, of: span)
        for _ in 0..<max(0, reader.read(Int32.self)) where !reader.failed {
            let chunk = Chunk(
                position: Int(reader.read(Int64.self)), baseOffset: Offset(rawValue: reader.read()),
                largestTimestamp: reader.read())
            let isBehind = chunks.last.map {
                $0.position < chunk.position && $0.baseOffset < chunk.baseOffset
            }
            guard isBehind ?? (chunk.position == 0), chunk.position < segment.byteCount,
                chunk.baseOffset < segment.endOffset
            else { return nil }
            chunks.append(chunk)
        }
        for _ in 0..<max(0, reader.read(Int32.self)) where !reader.failed {
            let row = reader.readBytes(AbortedTransaction.byteCount)
            guard row.byteCount == AbortedTransaction.byteCount else { return nil }
            aborted.append(AbortedTransaction(row, at: 0))
        }
        let rest = reader.readBytes(reader.remaining)
        producers = unsafe rest.withUnsafeBytes { unsafe Array($0) }
        guard !reader.failed, !chunks.isEmpty else { return nil }
    }
}

extension SegmentDetails {
    /// About how many bytes they take in memory.
    var byteCount: Int { 64 + chunks.count * 24 + aborted.count * 32 + producers.count }
}
