import KafkaProtocol
import Syscalls

/// Checks, while a log is opened, that each segment starts where the previous one ends (ST6, ST9).
///
/// A gap has four possible causes: compaction, a power loss that took unsynced data, an empty file left by a failed
/// roll, or damage. They must be told apart, so that recovery never silently drops durable records.
extension PartitionLog {
    /// Whether the segment at `base` continues the log; throws if a gap or an overlap affects durable records.
    ///
    /// A gap is legal only in the durable part of a compacted log, after a segment that ends with an intact batch.
    /// Kafka's compaction leaves such gaps; Strom's keeps the last batch of each segment. Beyond the durable part, a
    /// gap means that a power loss took a segment.
    func follows(_ base: Offset, _ plan: RecoveryPlan) throws(LogError) -> Bool {
        guard base != endOffset else { return true }
        let mayLeaveHole =
            !isDense && isOnDisk(base, plan)
        if mayLeaveHole, base > endOffset, try !breaksOff() { return true }
        // An unscanned segment can seem to overlap this one if the header of its last batch is damaged.
        let isOverrun = base < endOffset && isOnDisk(base, plan)
        guard min(base, endOffset) >= plan.promised, !isOverrun else {
            throw damage(in: base, plan)
        }
        return false
    }

    /// Whether the segment that was taken in last does not end with a sound batch.
    private func breaksOff() throws(LogError) -> Bool {
        guard let segment = closed.last else { return false }
        do throws(Errno) {
            guard segment.size > 0 else { return try hasRows(segment.baseOffset) }
            let file = try segment.file.opened()
            let size = try file.size()
            let tail = try SegmentTail(
                of: file, size: size, from: segment.baseOffset,
                indexedBy: path(segment.baseOffset, .offsetIndex), on: disk)
            guard size == segment.size, tail.size == size else { return true }
            return try !tail.lastIsSound(in: file)
        } catch {
            throw .disk(error)
        }
    }

    /// Whether a segment that does not start at the log's end is an empty leftover of a failed roll.
    func isUnused(
        _ base: Offset, before next: Offset?, _ plan: RecoveryPlan
    ) throws(LogError) -> Bool {
        guard try isEmpty(base) else { return false }
        guard base > endOffset, let next, isOnDisk(next, plan) else { return true }
        do throws(Errno) { return try !hasRows(base) } catch { throw .disk(error) }
    }

    private func isEmpty(_ base: Offset) throws(LogError) -> Bool {
        do throws(Errno) {
            return try disk.open(path(base, .log), .read).size() == 0
        } catch {
            throw .disk(error)
        }
    }

    /// Whether one of a segment's indexes has rows, which proves that the segment once held batches.
    func hasRows(_ base: Offset) throws(Errno) -> Bool {
        for kind in [SegmentName.Kind.offsetIndex, .timeIndex] {
            do throws(Errno) {
                if try disk.open(path(base, kind), .read).size() > 0 { return true }
            } catch .noSuchFile {
                continue
            }
        }
        return false
    }

    /// Whether a segment is an empty leftover of a failed roll, even if all earlier segments were deleted since.
    ///
    /// An empty segment with a time index once held batches, so it is damaged rather than unused.
    func wasNeverUsed(_ base: Offset) throws(LogError) -> Bool {
        do throws(Errno) {
            _ = try disk.open(path(base, .timeIndex), .read)
            return false
        } catch .noSuchFile {
            return try isEmpty(base)
        } catch {
            throw .disk(error)
        }
    }
}
