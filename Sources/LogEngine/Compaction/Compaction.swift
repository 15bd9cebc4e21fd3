internal import Bytes
internal import Configuration
package import KafkaProtocol
import Syscalls

/// One round of compaction of a log, which keeps the last value of each key at its original offset.
///
/// The first pass finds the newest offset of each key in the dirty part (``CompactionFilter``). The second rewrites all
/// segments, oldest first, without the records that newer ones supersede. Neither needs the log's lock, which is taken
/// only for the renames that swap a segment in.
package struct Compaction {
    private let work: CompactionWork
    private let filter: CompactionFilter
    private let summary: HeaderSummary
    private let progress: (Int) -> Bool

    /// The round compacts the log up to here.
    package var end: Offset { filter.end }

    /// Finds the newest offset of each key.
    ///
    /// `random` makes the table's places unguessable. `progress` is told how many bytes were read or
    /// written; it may wait, and with false it ends the round.
    ///
    /// - Throws: ``LogError/corruptBatch(at:)`` where a batch cannot be read.
    package init(
        of work: CompactionWork, within limits: CompactionLimits = CompactionLimits(),
        random: inout some RandomNumberGenerator, progress: @escaping (Int) -> Bool = { _ in true }
    ) throws(LogError) {
        self.work = work
        self.progress = progress
        let summary = try HeaderSummary(of: work, progress)
        var filter = CompactionFilter(
            from: work.firstDirty, to: work.end, within: limits, random: &random)
        for segment in work.segments where segment.endOffset > work.firstDirty && !filter.isFull {
            try Self.forEachBatch(of: segment, progress) { batch, _ throws(LogError) in
                if !summary.aborted.contains(batch.header) { try filter.note(batch) }
                return !filter.isFull
            }
        }
        self.summary = summary
        self.filter = filter
    }

    /// Shows the batches of a segment, and whether each is its last; each is checked.
    private static func forEachBatch(
        of segment: ClosedSegment, _ progress: (Int) -> Bool,
        _ body: (borrowing RecordBatch, _ isLast: Bool) throws(LogError) -> Bool
    ) throws(LogError) {
        do throws(Errno) { _ = try segment.file.opened(.read) } catch { throw .disk(error) }
        var scan = try opened(segment)
        var next = segment.baseOffset
        while scan.position < segment.size {
            guard let header = try self.next(of: &scan, notBelow: next) else {
                throw .corruptBatch(at: next)
            }
            next = header.nextOffset
            guard progress(header.byteCount) else { throw .outOfService }
            guard try show(scan.batch, header, isLast: scan.position == segment.size, body) else {
                return
            }
        }
    }

    private static func show(
        _ bytes: RawSpan, _ header: RecordBatchHeader, isLast: Bool,
        _ body: (borrowing RecordBatch, _ isLast: Bool) throws(LogError) -> Bool
    ) throws(LogError) -> Bool {
        guard let batch = try? RecordBatch(atFrontOf: bytes) else {
            throw .corruptBatch(at: header.baseOffset)
        }
        return try body(batch, isLast)
    }

    private static func opened(_ segment: ClosedSegment) throws(LogError) -> BatchScan {
        do throws(Errno) {
            return BatchScan(try segment.file.opened(.read), from: 0, to: segment.size)
        } catch {
            throw .disk(error)
        }
    }

    private static func next(
        of scan: inout BatchScan, notBelow offset: Offset
    ) throws(LogError) -> RecordBatchHeader? {
        do throws(Errno) {
            return try scan.next(notBelow: offset, isDense: false)
        } catch {
            throw .disk(error)
        }
    }
}

// MARK: - The segments

extension Compaction {
    /// Writes the segments anew, group by group, and puts each in its place before the next.
    ///
    /// Tombstones and transaction markers from `purgeLimit` on stay, however old they are.
    ///
    /// - Returns: whether all were replaced, so that the log is compacted up to ``end``.
    package func run(
        on holder: some LogHolder, purgeLimit: Offset = Offset(rawValue: .max), partition: Int32 = 0
    ) throws(LogError) -> Bool {
        var fate = BatchRetention(
            work.configuration, now: work.now, firstDirty: work.firstDirty, mappedEnd: end,
            purgeLimit: purgeLimit, partition: partition)
        let segments = work.segments.filter { $0.baseOffset < end }
        let groups = SegmentGroups.groups(
            of: segments, bytes: min(work.configuration.segmentBytes, work.files.maxFileBytes)
        ) { ($0.baseOffset..<$0.endOffset, $0.size) }
        for group in groups {
            let base = group[0].baseOffset
            do throws(LogError) {
                var purged = PurgeMark.none
                let compacted = try write(group, &fate, &purged)
                try holder.note(purged, before: work)
                guard try holder.swap(in: compacted, work) else {
                    CompactedSegmentWriter.discard(base, work)
                    return false
                }
            } catch {
                CompactedSegmentWriter.discard(base, work)
                throw error
            }
        }
        return true
    }

    private func write(
        _ group: [ClosedSegment], _ fate: inout BatchRetention, _ purged: inout PurgeMark
    ) throws(LogError) -> CompactedSegment {
        var writer = try begin(group)
        var rewritten = ByteBuffer()
        for (index, segment) in group.enumerated() {
            let isLastSegment = index == group.count - 1
            try Self.forEachBatch(of: segment, progress) { batch, isLast throws(LogError) in
                try write(
                    batch, to: &writer, &fate, &purged, isLast: isLast && isLastSegment, &rewritten)
                return true
            }
        }
        writer.take(fate.takeRows(from: try aborted(in: group)))
        do throws(Errno) { return try writer.finish() } catch { throw LogError(writing: error) }
    }

    /// What the segments' indexes of aborted transactions hold.
    private func aborted(in group: [ClosedSegment]) throws(LogError) -> [AbortedTransaction] {
        var rows: [AbortedTransaction] = []
        for segment in group where segment.transactions.mayHaveRows {
            let stored = try work.view.rows(of: segment)
            do throws(Errno) { rows += try stored.all() } catch { throw .disk(error) }
        }
        return rows
    }

    private func begin(_ group: [ClosedSegment]) throws(LogError) -> CompactedSegmentWriter {
        do throws(Errno) {
            return try CompactedSegmentWriter(for: group, of: work)
        } catch {
            throw LogError(writing: error)
        }
    }

    /// Writes what is left of a batch.
    ///
    /// The last batch of a segment always stays: it tells where the segment ends. So does the first of a leader
    /// epoch: a copy of the log learns from it where the epoch before ends, and truncates its followers by that.
    private func write(
        _ batch: borrowing RecordBatch, to writer: inout CompactedSegmentWriter,
        _ fate: inout BatchRetention, _ purged: inout PurgeMark, isLast: Bool,
        _ rewritten: inout ByteBuffer
    ) throws(LogError) {
        let header = batch.header
        let records = fate.judge(header, isAborted: summary.aborted.contains(header))
        let filtered = try filter.apply(
            batch, records,
            stays: fate.beginsEpoch(header) || isLast || summary.lastOfProducers.isHeld(by: header),
            into: &rewritten)
        if filtered != .whole, records.mayPurge(from: header) { purged.add(header) }
        do throws(Errno) {
            switch filtered {
            case .whole:
                try writer.append(batch.bytes, header)
            case .rewritten(let left):
                try writer.append(rewritten.bytes, left)
            case .empty:
                return
            }
        } catch {
            throw LogError(writing: error)
        }
        guard progress(rewritten.count) else { throw .outOfService }
    }
}
