import Bytes
import ClusterBroker
import ClusterReplication
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import LogEngine
import Scheduling
import Syscalls

/// Records that the other cluster has removed before they were copied.
///
/// What it has *deleted* lies before its first offset, and so does all that the copy holds. The copy deletes that too,
/// so no key can stay wrong, and the outcome of the transactions that are open in it does not matter. They only have to
/// end, which the replica sees to. What it has *compacted away* needs a ``GapCheck``.
extension MirrorCopier {
    /// A verdict that stops a partition, until it is time to check again or the source deletes more.
    struct Halt {
        let start: Offset
        let until: Instant
        let error: ClientError
    }

    /// How often a stopped partition looks at the source's first offset, and how often it is checked in any case.
    private static let haltMs: (look: Int64, check: Int64) = (10_000, 3_600_000)

    /// Decides whether these batches may follow the copy; nil if they may not yet.
    ///
    /// - Returns: the producers whose transactions stay open, although the offsets before the batches were deleted.
    func passGaps(
        before part: FetchedBatches.Part, _ frame: RawSpan, of copy: Copy, _ origin: Origin
    ) throws(ClientError) -> Set<ProducerID>? {
        let batches: RawSpan = frame.extracting(part.batches)
        let start: Offset = copy.position.offset
        let first: Offset? = RecordBatchHeader(batches)?.baseOffset
        guard first != nil || part.end == start else { return [] }
        let next: Offset = max(copy.status.endOffset, min(start, first ?? start))
        let check: GapCheck = GapCheck(
            copy: copy, source: origin.client, leader: origin.leader, start: part.start,
            memory: memory, proceed: awaitRate)
        guard let spared = try sparedProducers(before: next..<max(next, part.end), check),
            try passesCompaction(in: batches, from: next, of: part, check, origin)
        else { return nil }
        return spared
    }

    /// Finds producers that need no abort marker, if the deleted offsets are too few for one each.
    ///
    /// Those have batches in `rest`, so the source ends a transaction of theirs later. Since a marker in the source took
    /// a deleted offset too, enough of them appear once the source's transactions have ended.
    private func sparedProducers(before rest: Range<Offset>, _ check: GapCheck) throws(ClientError)
        -> Set<ProducerID>?
    {
        let copy: Copy = check.copy
        let room: Int = copy.status.endOffset.distance(to: rest.lowerBound)
        guard room > 0 else { return [] }
        let open: Set<ProducerID> = Set(try copy.openTransactions().map(\.id))
        guard open.count > room else { return [] }
        guard copy.replica.isStartDurable(at: copy.status.endOffset) else {
            guard assignment.deletionDelayMs == 0 else {
                throw copy.refusal(
                    .requestTimedOut,
                    "The other cluster has deleted the end of a transaction. "
                        + "The copy goes on when it has deleted its records too, after --delay-deletions."
                )
            }
            pause(copy, forMs: Self.backoffMs.idle)
            return nil
        }
        var spared: Set<ProducerID> = []
        // The search may be repeated for long, so it does not count as progress.
        var search: GapCheck = check
        search.proceed = { [self] byteCount in
            job.throttle.take(byteCount)
            return awaitRate(after: 0)
        }
        try search.forEachHeader(in: rest) { header in
            // A marker that was purged ends nothing.
            if open.contains(header.producerID), !header.isControl || header.recordCount > 0 {
                spared.insert(header.producerID)
            }
            return open.count - spared.count > room
        }
        guard open.count - spared.count <= room else {
            throw copy.refusal(
                .requestTimedOut,
                "It waits for an open transaction whose records the other cluster has deleted.")
        }
        return spared
    }

    /// Whether the copy loses nothing by the records that compaction has removed from `next` to the end of the batches.
    private func passesCompaction(
        in batches: RawSpan, from next: Offset, of part: FetchedBatches.Part, _ check: GapCheck,
        _ origin: Origin
    ) throws(ClientError) -> Bool {
        let copy: Copy = check.copy
        let name: PartitionName = copy.position.partition
        let now: Instant = broker.core.clock()
        var known: GapClearance? = originals[copy.key]?.clearance
        if try known?.take(batches, of: name) == false { known = nil }
        originals[copy.key]?.clearance = known
        let holds: Bool? = known?.holds(
            at: now, for: origin.leader, retentionMs: copy.replica.configuration.deleteRetentionMs)
        guard copy.status.endOffset > .zero, holds != true, batches.lacksRecords(from: next)
        else { return true }
        if let halt = originals[copy.key]?.halt, halt.start == part.start, now < halt.until {
            return stop(copy, halt)
        }
        job.note(copy.key, copied: copy.status.highWatermark, of: part.end, failure: nil)
        switch try check.run(fetched: origin.time, now: broker.core.wallTime) {
        case .clear(var clearance):
            let isComplete: Bool = try clearance.take(batches, of: name)
            originals[copy.key]?.clearance = isComplete ? clearance : nil
            return isComplete
        case .lacks(let what):
            let message: String =
                "The other cluster has removed \(what). Delete the copy to have it copied anew."
            return stop(
                copy,
                Halt(
                    start: part.start, until: now.advanced(byMilliseconds: Self.haltMs.check),
                    error: copy.refusal(.offsetOutOfRange, message)))
        }
    }

    /// Reports the verdict, and returns false.
    private func stop(_ copy: Copy, _ halt: Halt) -> Bool {
        originals[copy.key]?.halt = halt
        fail([copy], halt.error)
        pause(copy, forMs: Self.haltMs.look)
        return false
    }

    /// Counts bytes from the source, and waits until the rate allows more; false if the job has ended.
    private func awaitRate(after byteCount: Int) -> Bool {
        job.count(byteCount)
        while let rate = job.assignment(at: broker.core.clock())?.bytesPerSecond {
            if job.throttle.allows(rate: rate > 0 ? rate : .max, at: broker.core.clock()) {
                return true
            }
            Thread.sleep(milliseconds: Self.sleepMs.rate)
        }
        return false
    }
}
