import Bytes
package import KafkaProtocol
import Syscalls

/// Takes a consumer over the offsets at the end of a response that have no record.
///
/// Merging, rescaling and compaction leave batches that cover more offsets than they have records. Java's consumer goes on
/// behind them, but others need more:
///
/// - librdkafka takes a response without a record for one that was too large, and reports an error after ten of them,
///   unless it has a control batch. Its position, and so the committed offset, passes only records and markers.
/// - KafkaJS goes on only behind a record or a marker, and aiokafka fails at a control batch without one.
/// - kafka-python up to 2.0.2 fails at a response without a record. kafka-go then goes back to offset 1, and it crashes at
///   two batches without records. Both give markers to the application, but drop all that precedes the offset that they
///   have asked for.
/// - Sarama skips one offset for each batch whose records all precede its position.
///
/// So the response lacks such batches, and ends with a control batch that covers the offsets behind its last record.
/// That batch belongs to no producer, and is not stored.
package struct GapBatch: Sendable {
    /// What a consumer does with the markers of transactions.
    package enum Consumer: Sendable {
        /// It passes over them, and gets one at the last offset.
        case current
        /// It may take them for records. It gets one before its offset, and only if the response has nothing else.
        case old
    }

    private let offset: Offset
    private let consumer: Consumer

    /// For a consumer that fetches from `offset` on.
    package init(from offset: Offset, for consumer: Consumer) {
        self.offset = offset
        self.consumer = consumer
    }

    /// Whether the consumer does not get a batch; the response's records end at `recordsEnd` with it, and at `before` without.
    ///
    /// A batch that is stored without records harms only old consumers, so the others get it, as from Kafka (I-11).
    func leavesOut(_ batch: RecordBatchHeader, recordsEnd: Offset, after before: Offset) -> Bool {
        recordsEnd <= max(offset, before) && (batch.recordCount > 0 || consumer == .old)
    }

    /// Appends the batch behind the one with the header `last`, and returns false if the consumer does not need it.
    ///
    /// `recordsEnd` follows the last record of the response.
    func write(behind last: RecordBatchHeader, recordsEnd: Offset, into output: inout ByteBuffer)
        -> Bool
    {
        let start: Offset = max(offset, recordsEnd)
        guard start <= last.lastOffset, start == offset || consumer == .current else {
            return false
        }
        let lastDelta: Int32 = Int32(clamping: start.distance(to: last.lastOffset))
        var batch: RecordBatchBuilder = RecordBatchBuilder()
        let delta: Int32 = consumer == .old ? -1 : lastDelta
        batch.header.lastOffsetDelta = delta - 1
        // The value has a version and the epoch of a coordinator.
        batch.append(
            timestamp: last.maxTimestamp, key: ControlRecord.key(.commit),
            value: [UInt8](repeating: 0, count: 6), offsetDelta: delta)
        batch.header.attributes.isControl = true
        batch.header.baseOffset = start
        batch.header.lastOffsetDelta = lastDelta
        batch.header.leaderEpoch = last.leaderEpoch
        batch.finish(into: &output)
        return true
    }
}

extension RecordBatchHeader {
    /// Whether the batch covers an offset that has no record.
    var hasGaps: Bool { recordCount <= lastOffsetDelta }
}

extension FileSlice {
    /// Whether the last offset may have no record; it reads the headers of all batches.
    package var mayEndWithGap: Bool {
        var hasGaps: Bool = false
        try? forEachHeader { header, _ in
            hasGaps = header.hasGaps
            return true
        }
        return hasGaps
    }

    /// Whether one of its batches has no record; it reads their headers.
    package var hasEmptyBatch: Bool {
        var isEmpty: Bool = false
        try? forEachHeader { header, _ in
            isEmpty = header.recordCount == 0
            return !isEmpty
        }
        return isEmpty
    }
}
