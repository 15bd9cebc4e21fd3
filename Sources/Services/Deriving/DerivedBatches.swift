import Bytes
import ClusterReplication
import KafkaProtocol
import Syscalls

/// The batches that one step appends to a derived log.
///
/// Each record has the offset of the one that it is derived from, and the batches also cover the offsets that have none.
/// So the log's end says how far its source has been read, and nothing else must be stored.
struct DerivedBatches: ~Copyable {
    /// Where the log ends before them, and behind them.
    let start: Offset
    private(set) var next: Offset
    private var finished: ByteBuffer = ByteBuffer()
    private var open: RecordBatchBuilder?
    private var openBytes: Int = 0
    /// The codec of the next batch.
    var codec: Codec = .none

    /// A batch ends before it has this size, so that it fits where each of its records would.
    private static let usualBytes: Int = 128 << 10

    init(from end: Offset) {
        start = end
        next = end
    }

    var byteCount: Int { finished.count + openBytes }

    /// Adds a record with the key of another, and with its headers unless others are given.
    ///
    /// The header `further` follows only the other record's headers.
    mutating func add(
        like record: borrowing Record, at offset: Offset, timestamp: Int64, value: RawSpan?,
        headers: [(name: String, value: [UInt8]?)]? = nil,
        further: (name: String, value: [UInt8]?)? = nil
    ) {
        let size: Int = max(record.bodyLimit, value?.byteCount ?? 0) + (record.key?.byteCount ?? 0)
        var batch: RecordBatchBuilder = take(for: offset, needing: size)
        let delta: Int32 = Int32(batch.header.baseOffset.distance(to: offset))
        if let headers {
            batch.append(
                timestamp: timestamp, key: record.key, value: value, headers: headers,
                offsetDelta: delta)
        } else {
            batch.append(
                like: record, timestamp: timestamp, value: value, offsetDelta: delta,
                adding: further)
        }
        next = offset.advanced(by: 1)
        openBytes = batch.byteCount
        open = consume batch
    }

    /// Lets the last batch reach up to an offset; nothing may be added afterwards.
    mutating func end(at offset: Offset) {
        if offset > next {
            var batch: RecordBatchBuilder = take(for: offset.advanced(by: -1), needing: 0)
            batch.header.lastOffsetDelta = Int32(batch.header.baseOffset.distance(to: offset) - 1)
            open = consume batch
            next = offset
        }
        if let batch = open.take() { batch.finish(into: &finished) }
        openBytes = 0
    }

    /// Makes an empty log begin just before an offset.
    mutating func begin(before offset: Offset) {
        precondition(next == start && byteCount == 0, "a log begins behind its first batch")
        next = offset.advanced(by: -1)
        end(at: offset)
    }

    /// Returns the batch that takes an offset.
    private mutating func take(for offset: Offset, needing byteCount: Int) -> RecordBatchBuilder {
        if let batch = open.take() {
            if byteCount == 0 || openBytes + byteCount <= Self.usualBytes,
                batch.header.baseOffset.distance(to: offset) < Int32.max
            {
                return batch
            }
            batch.finish(into: &finished)
        }
        var batch: RecordBatchBuilder = RecordBatchBuilder(
            compression: Compression(byteCount == 0 ? .none : codec))
        batch.header.baseOffset = next.distance(to: offset) < Int32.max ? next : offset
        return batch
    }

    /// Returns false if the log no longer ends at ``start``, or takes no derived records.
    mutating func append(to replica: Replica, in epoch: LeaderEpoch, now: Timestamp)
        throws(ReplicaError) -> Bool
    {
        precondition(openBytes == 0, "the last batch has not ended")
        let start: Offset = start
        var bytes: MutableRawSpan = finished.mutableBytes
        return try replica.append(derived: &bytes, at: start, in: epoch, now: now)
    }
}
