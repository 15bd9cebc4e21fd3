package import Bytes
package import KafkaProtocol
package import LogEngine
import ObjectStorage
package import Syscalls

/// A segment that is ready for the object store.
package struct SegmentCopy: Sendable {
    package let segment: TieredSegment
    /// The leader epochs of its batches, and the offset at which each begins.
    let epochs: [EpochHistory.Entry]
    /// What is known of the producers at its end.
    package let producers: ProducerStates
    /// The batches.
    ///
    /// They stay as they are while this lives.
    let batches: FileSlice
    let details: [UInt8]
}

extension SegmentCopy: ObjectBody {
    package var count: Int { batches.count + details.count }

    package func bytes(in range: Range<Int>) throws(Errno) -> [UInt8] {
        let start = range.lowerBound
        let end = range.upperBound
        var bytes: [UInt8] = []
        if start < batches.count {
            let part = start..<min(end, batches.count)
            bytes = try batches.file.bytes(
                in: batches.offset + part.lowerBound..<batches.offset + part.upperBound)
            guard bytes.count == part.count else { throw .inputOutput }
        }
        if end > batches.count {
            bytes += details[max(start - batches.count, 0)..<end - batches.count]
        }
        return bytes
    }
}

extension LogView {
    /// Prepares the closed segment that follows what the object store has, or the rest of it.
    ///
    /// Each batch is read and checked. The caller waits for the disk.
    ///
    /// - Parameters:
    ///   - end: where the copies end; nil if there are none.
    ///   - stable: no transaction is undecided before it, and all is committed.
    ///   - id: the name of the new object.
    ///   - producers: what was known of the producers at `end`.
    ///   - now: the time at which the object is made.
    /// - Returns: nil if there is no such segment, or the log begins behind `end`.
    /// - Throws: ``LogError/corruptBatch(at:)`` for a damaged batch, and errors of the disk.
    package func copy(
        after end: Offset?, before stable: Offset, as id: Uuid, producers: ProducerStates?,
        now: Timestamp
    ) throws(LogError) -> SegmentCopy? {
        let candidates = closed[firstClosed(holding: end ?? startOffset)...]
        guard hasCopy(after: end, before: stable), let start = end ?? candidates.first?.baseOffset
        else { return nil }
        // Compaction may have left a segment without batches behind `start`.
        for segment in candidates where segment.endOffset <= stable {
            guard let first = try SegmentReader(segment).batch(at: max(start, segment.baseOffset))
            else { continue }
            let summary = SegmentSummaryBuilder(
                from: start, producers: producers?.end == start ? producers : nil, now: now)
            return try copy(segment, from: first.position, as: id, summary)
        }
        return nil
    }

    private func copy(
        _ segment: ClosedSegment, from position: Int, as id: Uuid, _ summary: SegmentSummaryBuilder
    ) throws(LogError) -> SegmentCopy {
        var summary = summary
        let file: any DiskFile
        let modified: Timestamp
        var next = segment.baseOffset
        do throws(Errno) {
            file = try segment.file.opened(.read)
            modified = try file.status().modified
            var scan = BatchScan(file, from: position, to: segment.size)
            while let header = try scan.next(notBelow: next, isDense: false) {
                summary.note(scan.batch, header)
                next = header.nextOffset
            }
        } catch {
            throw .disk(error)
        }
        guard position + summary.byteCount == segment.size else {
            throw .corruptBatch(at: max(next, summary.start))
        }
        return summary.copy(
            of: FileSlice(file: file, offset: position, count: summary.byteCount, lease: lease),
            as: id, endingAt: segment.endOffset, modified: modified,
            aborted: try aborted(from: summary.start, upTo: segment.endOffset))
    }

    /// Whether ``copy(after:before:as:producers:now:)`` may find a segment.
    package func hasCopy(after end: Offset?, before stable: Offset) -> Bool {
        let next = end ?? startOffset
        let place = firstClosed(holding: next)
        return next >= startOffset && place < closed.count && closed[place].endOffset <= stable
    }
}
