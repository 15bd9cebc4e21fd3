package import Bytes

/// What remains of a batch after compaction has removed some of its records.
package enum FilteredBatch: Equatable, Sendable {
    /// All records remain, and the batch's bytes are unchanged.
    case whole
    /// The batch was rewritten, and has this header.
    case rewritten(RecordBatchHeader)
    /// No record.
    case empty
}

// MARK: - Compaction

extension RecordBatch {
    /// Leaves out records, and writes what is left as compaction does (Kafka's `filterTo`).
    ///
    /// The batch keeps its base and last offset, producer, sequence, codec and timestamp type, and records keep their
    /// bytes. If `horizon` is given and a tombstone remains, or the batch is a marker, the horizon becomes its base
    /// timestamp: the time from which these may be removed too (KIP-534).
    ///
    /// - Parameters:
    ///   - horizon: the new delete horizon; nil for a batch that gets none.
    ///   - limit: how many bytes compressed records may expand to.
    ///   - memory: is called before allocating, with the bytes needed for the expanded and the kept records.
    ///   - output: is given the batch if it was written anew, and is left as it was otherwise.
    ///   - keeps: whether a record is wanted.
    /// - Returns: what is left.
    /// - Throws: ``RecordBatchError`` where the records cannot be read.
    package func filter(
        horizon: Int64?, expandingTo limit: Int = Decompression.maxExpandedBytes,
        taking memory: Decompression.Memory = { _ in },
        into output: inout ByteBuffer, keeps: (borrowing Record) -> Bool
    ) throws(RecordBatchError) -> FilteredBatch {
        try withExpandedRecords(
            limit: limit, taking: { memory(2 * $0) }
        ) { records throws(RecordBatchError) in
            var result = KeptRecords(of: header)
            try result.run(over: records, keeps)
            guard result.keptCount > 0 else { return .empty }
            let newHorizon = result.holdsTombstone || header.isControl ? horizon : nil
            guard newHorizon != nil || result.keptCount < header.recordCount else { return .whole }
            return try write(result, horizon: newHorizon, into: &output)
        }
    }

    private func write(
        _ result: borrowing KeptRecords, horizon: Int64?, into output: inout ByteBuffer
    ) throws(RecordBatchError) -> FilteredBatch {
        var rewritten = header
        rewritten.recordCount = result.keptCount
        if !header.attributes.usesLogAppendTime { rewritten.maxTimestamp = result.maxTimestamp }
        let compression = Compression(try validateCodec())
        if let horizon {
            rewritten.attributes.hasDeleteHorizon = true
            rewritten.baseTimestamp = horizon
            let shifted = try result.shifted(by: header.baseTimestamp &- horizon)
            rewritten.write(shifted.bytes, with: compression, into: &output)
        } else {
            rewritten.write(result.kept.bytes, with: compression, into: &output)
        }
        return .rewritten(rewritten)
    }
}

extension RecordBatchHeader {
    /// Appends a batch with this header and no records to `output`, and returns the new header.
    ///
    /// Compaction keeps a producer's last batch in this form, so that its sequence number is not forgotten.
    package func writeEmpty(into output: inout ByteBuffer) -> RecordBatchHeader {
        var empty = self
        empty.recordCount = 0
        empty.baseTimestamp = -1
        empty.attributes.hasDeleteHorizon = false
        let none = ByteBuffer()
        empty.write(none.bytes, with: Compression(.none), into: &output)
        return empty
    }
}

/// Collects the encoded records of a batch that compaction keeps.
private struct KeptRecords: ~Copyable {
    private let baseTimestamp: Int64
    private let count: Int32
    private let isControl: Bool
    var kept = ByteBuffer()
    var keptCount: Int32 = 0
    /// The largest timestamp of the kept records; -1 if there are none.
    var maxTimestamp: Int64 = -1
    var holdsTombstone = false

    init(of header: RecordBatchHeader) {
        baseTimestamp = header.baseTimestamp
        count = header.recordCount
        isControl = header.isControl
    }

    mutating func run(
        over records: RawSpan, _ keeps: (borrowing Record) -> Bool
    ) throws(RecordBatchError) {
        var cursor = RecordCursor(records)
        var start = 0
        var index: Int32 = 0
        while index < count {
            guard let layout = cursor.next() else {
                throw .undecodableRecord(index: Int(index))
            }
            if keeps(cursor.record(layout)) {
                kept.append(records.extracting(start..<layout.end))
                keptCount += 1
                maxTimestamp = max(maxTimestamp, baseTimestamp &+ layout.timestampDelta)
                if layout.valueCount < 0, !isControl { holdsTombstone = true }
            }
            start = layout.end
            index += 1
        }
    }

    /// Re-encodes the kept records with `milliseconds` added to each timestamp delta, to suit a new base timestamp.
    func shifted(by milliseconds: Int64) throws(RecordBatchError) -> ByteBuffer {
        var shifted = ByteBuffer(capacity: kept.count + 8 * Int(keptCount))
        let records = kept.bytes
        var cursor = RecordCursor(records)
        for index in 0..<keptCount {
            guard let layout = cursor.next() else {
                throw .undecodableRecord(index: Int(index))
            }
            let delta = layout.timestampDelta &+ milliseconds
            let offsetDelta = Int64(layout.offsetDelta)
            let keyCount = Int64(max(layout.keyCount, -1))
            let rest = records.extracting(layout.keyStart..<layout.end)
            let byteCount =
                1 + Varint.byteCount(delta) + Varint.byteCount(offsetDelta)
                + Varint.byteCount(keyCount) + rest.byteCount
            shifted.appendVarint(Int64(byteCount))
            shifted.append(0 as UInt8)
            shifted.appendVarint(delta)
            shifted.appendVarint(offsetDelta)
            shifted.appendVarint(keyCount)
            shifted.append(rest)
        }
        return shifted
    }
}
