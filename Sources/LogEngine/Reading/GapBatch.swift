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
/// - aiokafka fails at a control batch without a record, if it reads only committed records.
/// - kafka-python up to 2.0.2 fails at a response without a record. It gives markers to the application, but drops all that
///   precedes the offset that it has asked for.
///
/// So the response ends with a control batch that covers these offsets. It belongs to no producer, and is not stored.
package struct GapBatch: Sendable {
    /// What a consumer does with the markers of transactions.
    package enum Consumer: Sendable {
        /// It reads only committed records, so it knows markers. It gets one at the last offset.
        case committed
        /// It may not know them, and gets none.
        case uncommitted
        /// It does not know them, and needs a record. It gets a marker before its offset.
        case old
    }

    private let offset: Offset
    private let consumer: Consumer

    /// For a consumer that fetches from `offset` on.
    package init(from offset: Offset, for consumer: Consumer) {
        self.offset = offset
        self.consumer = consumer
    }

    /// Appends the batch behind the one with the header `last`, and returns false if the consumer does not need it.
    ///
    /// `recordsEnd` follows the last record of the response.
    func write(behind last: RecordBatchHeader, recordsEnd: Offset, into output: inout ByteBuffer)
        -> Bool
    {
        let start: Offset = max(offset, recordsEnd)
        guard start <= last.lastOffset, start == offset || consumer == .committed else {
            return false
        }
        let lastDelta: Int32 = Int32(clamping: start.distance(to: last.lastOffset))
        var batch: RecordBatchBuilder = RecordBatchBuilder()
        if consumer != .uncommitted {
            let delta: Int32 = consumer == .old ? -1 : lastDelta
            batch.header.lastOffsetDelta = delta - 1
            // The value has a version and the epoch of a coordinator.
            batch.append(
                timestamp: last.maxTimestamp, key: ControlRecord.key(.commit),
                value: [UInt8](repeating: 0, count: 6), offsetDelta: delta)
        }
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
}
