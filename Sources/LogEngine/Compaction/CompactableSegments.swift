internal import Configuration
internal import KafkaProtocol
package import Syscalls

/// The closed segments that are on the disk and have no open transactions.
///
/// They are collected under the log's lock. Finding their age opens files, so that is done after the lock is released.
package struct CompactableSegments: Sendable {
    /// Oldest first.
    private(set) var segments: ArraySlice<ClosedSegment>
    /// All before it was compacted in earlier rounds.
    let firstDirty: Offset
    let configuration: TopicConfiguration

    /// Those before the first that is younger than `min.compaction.lag.ms`.
    package func oldEnough(now: Timestamp) throws(LogError) -> CompactableSegments {
        guard configuration.minCompactionLagMs > 0 else { return self }
        let latest: Int64 = now.earlier(byMilliseconds: configuration.minCompactionLagMs).rawValue
        var old = self
        do throws(Errno) {
            for (index, segment) in zip(segments.indices, segments)
            where segment.endOffset > firstDirty {
                guard try segment.latestTime() > latest else { continue }
                old.segments = segments[..<index]
                break
            }
        } catch {
            throw .disk(error)
        }
        return old
    }

    /// How much compaction would have to do.
    package func dirtiness(now: Timestamp) throws(LogError) -> Dirtiness {
        let segments = try oldEnough(now: now).segments
        let dirty = segments.filter { $0.endOffset > firstDirty }
        return Dirtiness(
            dirtyBytes: dirty.reduce(0) { $0 + $1.size },
            totalBytes: segments.reduce(0) { $0 + $1.size },
            isOverdue: try isOverdue(dirty, now: now),
            threshold: configuration.minCleanableDirtyRatio)
    }

    /// Whether the oldest of these records has waited too long.
    private func isOverdue(_ dirty: [ClosedSegment], now: Timestamp) throws(LogError) -> Bool {
        guard configuration.maxCompactionLagMs < .max else { return false }
        let latest: Int64 = now.earlier(byMilliseconds: configuration.maxCompactionLagMs).rawValue
        do throws(Errno) {
            for segment in dirty {
                var scan = HeaderScan(
                    try segment.file.opened(.read), from: 0, to: segment.size,
                    chunk: RecordBatchHeader.byteCount)
                guard let (header, _) = try scan.next() else { continue }
                if header.maxTimestamp > 0, header.maxTimestamp < latest { return true }
            }
        } catch {
            throw .disk(error)
        }
        return false
    }
}
