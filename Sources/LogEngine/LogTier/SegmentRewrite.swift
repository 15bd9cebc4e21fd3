import Bytes
import KafkaProtocol
import LogEngine
import ObjectStorage
import Syscalls

/// A new object made of the batches of others; it lies on the disk until it is uploaded.
struct SegmentRewrite: ~Copyable {
    var summary: SegmentSummaryBuilder
    private let log: TieredLog
    private let id: Uuid
    private let file: any DiskFile
    private var pending = ByteBuffer()

    private static var maxPending: Int { 256 << 10 }

    init(in log: TieredLog, from start: Offset, now: Timestamp) throws(TierFailure) {
        let file: any DiskFile
        do throws(Errno) { file = try log.tier.cache.scratchFile() } catch {
            throw .log(LogError(writing: error))
        }
        self.log = log
        id = log.tier.newID()
        self.file = file
        summary = SegmentSummaryBuilder(from: start, now: now)
    }

    mutating func append(_ batch: RawSpan, _ header: RecordBatchHeader) throws(LogError) {
        pending.append(batch)
        summary.note(batch, header)
        if pending.count >= Self.maxPending { try flush() }
    }

    private mutating func flush() throws(LogError) {
        do throws(Errno) {
            try file.write(pending.bytes, at: summary.byteCount - pending.count)
        } catch {
            throw LogError(writing: error)
        }
        pending.removeAll()
    }

    /// Uploads the batches; the parameters are those of ``SegmentSummaryBuilder/copy(of:as:endingAt:modified:aborted:)``.
    mutating func store(
        endingAt end: Offset, modified: Timestamp, aborted: [AbortedTransaction] = [],
        _ throttle: @escaping @Sendable (Int) -> Bool
    ) throws(TierFailure) -> TieredSegment {
        if summary.byteCount == 0 {
            // An object has at least one batch.
            var header = RecordBatchHeader()
            header.baseOffset = end.advanced(by: -1)
            header.lastOffsetDelta = 0
            var batch = ByteBuffer()
            let empty = header.writeEmpty(into: &batch)
            do throws(LogError) { try append(batch.bytes, empty) } catch { throw .log(error) }
        }
        do throws(LogError) { try flush() } catch { throw .log(error) }
        let copy = summary.copy(
            of: FileSlice(file: file, offset: 0, count: summary.byteCount), as: id, endingAt: end,
            modified: modified, aborted: aborted)
        do throws(ObjectStoreError) { try log.store(copy, throttle) } catch { throw .store(error) }
        return copy.segment
    }
}

extension TieredLog {
    /// Stores the batches of a segment that lie before `end` as a new one.
    func storePart(
        of segment: TieredSegment, before end: Offset, now: Timestamp,
        _ throttle: @escaping @Sendable (Int) -> Bool
    ) throws(TierFailure) -> TieredSegment {
        let details = try TierFailure.ofStore { () throws(ObjectStoreError) in
            try objects.details(of: segment)
        }
        var part = try SegmentRewrite(in: self, from: segment.baseOffset, now: now)
        try objects.forEachBatch(of: segment, details) { batch, _ throws(LogError) in
            guard batch.header.nextOffset <= end else { return false }
            try part.append(batch.bytes, batch.header)
            return true
        }
        return try part.store(
            endingAt: end, modified: segment.latestTime,
            aborted: details.aborted.filter { $0.firstOffset < end }, throttle)
    }
}
