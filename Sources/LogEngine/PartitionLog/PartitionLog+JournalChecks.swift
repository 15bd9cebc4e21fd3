import KafkaProtocol
import Syscalls

/// Checks, while a log is opened, for holes that lost journal entries have left in a segment (ST9).
///
/// The recovery point can advance past bytes that are durable only in the journal. So if the journal may have lost
/// entries, the batches before the recovery point are read too.
extension PartitionLog {
    /// Reads the segments that a ``JournalCheck`` names or the journal is unsure of, and removes the checks.
    func runJournalChecks(in found: LogFiles, _ plan: RecoveryPlan) throws(LogError) {
        let checks = found.journalChecks
        let doubted = plan.isClean || link.key == nil ? 0 : journal?.doubtedBytes ?? 0
        guard !plan.ignoresJournal, !checks.isEmpty || doubted > 0 else { return }
        // The segments before this one were synced by themselves.
        let last = found.segments.last { $0 < plan.recoveryPoint }
        var hole: LogDamage?
        do throws(Errno) {
            for base in found.segments where hole == nil {
                let size = checks.filter { $0.baseOffset == base }.map(\.size).max() ?? 0
                guard size > 0 || base == last else { continue }
                let check = JournalCheck(baseOffset: base, size: size)
                let next = found.segments.first { $0 > base } ?? plan.recoveryPoint
                let end = min(next, plan.recoveryPoint)
                let file = try disk.open(path(base, .log), .write)
                let start =
                    checks.isEmpty ? indexed(in: base, upTo: try file.size() - doubted) : 0
                hole = try firstHole(in: file, from: start, check, before: end, plan)
                // The row of the index may be what is wrong.
                if hole != nil, start > 0 {
                    hole = try firstHole(in: file, from: 0, check, before: end, plan)
                }
                // After a kill the bytes of lost entries are only in the page cache.
                if !checks.isEmpty { try file.sync() }
            }
            if hole == nil, !checks.isEmpty {
                for check in checks { try disk.remove(path(check.fileName)) }
                try disk.syncDirectory(directory)
            }
            if hole != nil, checks.isEmpty { try JournalCheck().store(in: directory, on: disk) }
        } catch {
            throw .disk(error)
        }
        if let hole { throw .damaged(hole) }
    }

    /// Reports damage if the valid batches of the active segment end before its last journal entry does.
    ///
    /// Everything up to that entry was durable, so this cannot be a torn tail.
    func checkEndAgainstJournal(_ plan: RecoveryPlan) throws(LogError) {
        guard !plan.ignoresJournal, let journaled = link.segment, let segment = active,
            segment.baseOffset == journaled.baseOffset, segment.size < journaled.size
        else { return }
        do throws(Errno) {
            try JournalCheck(baseOffset: segment.baseOffset, size: journaled.size)
                .store(in: directory, on: disk)
        } catch {
            throw .disk(error)
        }
        throw .damaged(hole(in: segment.baseOffset, at: segment.size, endOffset, plan))
    }

    /// Where the sound batches of a segment break off before the size of the check, or before the offset `end`.
    private func firstHole(
        in file: any DiskFile, from start: Int, _ check: JournalCheck, before end: Offset,
        _ plan: RecoveryPlan
    ) throws(Errno) -> LogDamage? {
        let size = try file.size()
        var scan = BatchScan(file, from: start, to: size)
        var next = check.baseOffset
        while let header = try scan.next(notBelow: next, isDense: false) {
            next = header.nextOffset
        }
        guard scan.position < check.size || scan.position < size && next < end else { return nil }
        return hole(in: check.baseOffset, at: scan.position, next, plan)
    }

    private func hole(
        in base: Offset, at position: Int, _ offset: Offset, _ plan: RecoveryPlan
    ) -> LogDamage {
        LogDamage(
            file: path(base, .log), position: position, offset: offset,
            promised: max(plan.promised, offset.advanced(by: 1)))
    }

    /// The last position up to `limit` at which a segment's index has a batch begin.
    private func indexed(in base: Offset, upTo limit: Int) -> Int {
        guard limit > 0, let rows = try? disk.open(path(base, .offsetIndex), .read).bytes() else {
            return 0
        }
        let bytes = unsafe rows.span.bytes
        for row in (0..<rows.count / OffsetIndexEntry.byteCount).reversed() {
            let position = Int(
                OffsetIndexEntry(bytes, at: row * OffsetIndexEntry.byteCount).position)
            if (1...limit).contains(position) { return position }
        }
        return 0
    }
}
