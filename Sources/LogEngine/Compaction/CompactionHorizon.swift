package import KafkaProtocol

/// The end of the records on which a log's compaction has relied.
///
/// Compaction removes a record because a later one has the same key, or because a later marker has
/// aborted it. If an unclean election loses the later record, the removed one is valid again, but
/// truncation cannot restore it. The horizon is made durable before any record is missing, whether the
/// log is compacted here or copied from a compacted log.
package struct CompactionHorizon: Sendable, Equatable {
    /// No record at or after this offset has caused the removal of an earlier one.
    ///
    /// It can lie beyond the log end of a replica that is still catching up.
    package let end: Offset
    /// A leader epoch in which the records before ``end`` were committed.
    package let epoch: LeaderEpoch

    /// The horizon of a log that lacks no record.
    package static let none: CompactionHorizon = CompactionHorizon(end: .zero, epoch: .none)

    package init(end: Offset, epoch: LeaderEpoch) {
        self.end = end
        self.epoch = epoch
    }

    /// Moves the horizon to `other`, if that lies further on.
    package mutating func raise(to other: CompactionHorizon) {
        if other.end > end { self = other }
    }
}

extension CompactionHorizon: LogMark {
    static let filePrefix: String = "strom.compacted."

    var numbers: (offset: Offset, detail: Int64) { (end, Int64(epoch.rawValue) + 1) }

    init(offset: Offset, detail: Int64) {
        self.init(end: offset, epoch: LeaderEpoch(rawValue: Int32(clamping: detail &- 1)))
    }
}

extension PartitionLog {
    /// The horizon of a compaction that relies on the records of this log before `end`.
    package func makeHorizon(at end: Offset) -> CompactionHorizon {
        CompactionHorizon(end: end, epoch: epochs.epoch(at: end.advanced(by: -1)) ?? .none)
    }

    /// The end of the closed segments, beyond which this log is never compacted.
    package var closedEnd: Offset { active?.baseOffset ?? endOffset }
}

extension RawSpan {
    /// Whether compaction has removed records from these batches, or between `start` and them.
    package func lacksRecords(from start: Offset) -> Bool {
        var position: Int = 0
        var next: Offset = start
        while position < byteCount, let header = RecordBatchHeader(self, at: position),
            header.byteCount >= RecordBatchHeader.byteCount, header.hasPossibleOffsets
        {
            if header.baseOffset > next || header.recordCount <= header.lastOffsetDelta {
                return true
            }
            position += header.byteCount
            next = header.nextOffset
        }
        return false
    }
}
