package import Bytes
package import KafkaProtocol

/// The two passes of compaction: finds the newest offset of each key, and then filters older records out of batches.
///
/// It holds the table of keys, one batch, and that batch decompressed.
package struct CompactionFilter {
    private var latest: LatestOffsets
    private let memory: CompactionMemory
    private let firstDirty: Offset
    /// All records before it are in the table, or were compacted before.
    package private(set) var end: Offset
    /// Whether a key has found no room; ``end`` is its offset.
    package private(set) var isFull = false

    /// Creates an empty table; `random` seeds its hash, so that nobody can choose keys that collide.
    package init(
        from firstDirty: Offset, to end: Offset, within limits: CompactionLimits,
        random: inout some RandomNumberGenerator
    ) {
        let keys = max(firstDirty.distance(to: end), 0)
        memory = CompactionMemory(limits, keys: keys)
        latest = LatestOffsets(
            keys: keys, bytes: limits.tableBytes, load: limits.tableLoad,
            secret: KeyDigest.Secret(using: &random))
        self.firstDirty = firstDirty
        self.end = end
    }

    /// Notes the keys of the next batch that was not aborted.
    package mutating func note(_ batch: borrowing RecordBatch) throws(LogError) {
        let header = batch.header
        let memory = memory
        guard header.lastOffset >= firstDirty, !header.isControl else { return }
        defer { memory.endBatch() }
        do throws(RecordBatchError) {
            try batch.forEachRecord(taking: memory.expand) { record in
                let offset = header.baseOffset.advanced(by: record.offsetDelta)
                guard offset >= firstDirty, let key = record.key else { return true }
                if !latest.note(key, at: offset) {
                    end = offset
                    isFull = true
                }
                return !isFull
            }
        } catch {
            throw .corruptBatch(at: header.baseOffset)
        }
    }

    /// Finds what is left of a batch; `rewritten` holds it if it has changed.
    ///
    /// A batch that `stays` is left without records instead of being removed. So is one that ends a copy, because a
    /// replica that reads the log anew would otherwise know the copied producers again.
    package func apply(
        _ batch: borrowing RecordBatch, _ records: BatchRetention.Records, stays: Bool,
        into rewritten: inout ByteBuffer
    ) throws(LogError) -> FilteredBatch {
        rewritten.removeAll()
        let filtered = records.allGo ? .empty : try apply(batch, records, into: &rewritten)
        guard filtered == .empty, stays || batch.header.attributes.endsCopy else { return filtered }
        return batch.header.recordCount == 0
            ? .whole : .rewritten(batch.header.writeEmpty(into: &rewritten))
    }

    private func apply(
        _ batch: borrowing RecordBatch, _ records: BatchRetention.Records,
        into rewritten: inout ByteBuffer
    ) throws(LogError) -> FilteredBatch {
        let header = batch.header
        defer { memory.endBatch() }
        do throws(RecordBatchError) {
            return try batch.filter(
                horizon: records.horizon, taking: memory.expand, into: &rewritten
            ) { record in
                let offset = header.baseOffset.advanced(by: record.offsetDelta)
                guard offset < end, !header.isControl else { return true }
                guard let key = record.key, records.keyFilter?.has(key) != false else {
                    return false
                }
                if let newest = latest.offset(of: key), newest > offset { return false }
                return record.value != nil || !records.tombstonesGo
            }
        } catch {
            throw .corruptBatch(at: header.baseOffset)
        }
    }
}
