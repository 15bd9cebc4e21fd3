import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import ServiceToolkit

/// The records of a partition that this broker leads, as a `read_committed` consumer sees them, from the log or the tier.
///
/// Each read names the leader epoch, so the log cannot be cut between two of them.
struct CommittedRecords {
    /// How a page has ended.
    enum Outcome {
        /// More may follow.
        case more
        /// The request's end is reached, or no batch is left before it.
        case end
        /// The caller has not taken a record; the next page begins with it.
        case stopped
        /// The page is being loaded from the tier.
        case loading
    }

    /// The report without the position.
    private var findings: PartitionReport
    /// Its offset is where the next page begins.
    private var position: LakeTable.Position
    /// Whether the table should take that position.
    ///
    /// A table goes back in a log only to read there, or after a counted loss.
    private var hasAdvanced: Bool = false
    private let replica: Replica
    private let epoch: LeaderEpoch
    private let end: Offset
    /// Whether the table loses nothing if compaction removes a record that a later one replaces.
    private let needsOnlyLatest: Bool
    /// The offsets whose absence is a loss: compaction has been there, and they are younger than the table.
    private var owed: Range<Int64>
    /// The table has the records before this offset from the partition's parent.
    private let skippedEnd: Offset
    /// The records before this offset are copies, whose rows have the leader epoch 0.
    private let copiedEnd: Offset
    /// The keys that it does not have had left the partition before the table was made.
    private let keyFilter: PartitionKeyFilter?

    /// The records that statements have deleted, which it does not show.
    private var deleted: OffsetRuns
    /// The offsets whose absence from the log is therefore no loss.
    private let deletedOffsets: RangeSet<Int64>

    /// A page is what one step reads and holds; this is Kafka's default for `max.partition.fetch.bytes`.
    static let pageBytes = 1 << 20

    /// Begins at the request's offset.
    init(_ request: PartitionRequest, of topic: Uuid, on broker: BrokerCore) throws(LakeError) {
        epoch = LeaderEpoch(rawValue: request.leaderEpoch)
        guard let replica = broker.replica(of: topic, request.index),
            replica.hasTakenOver(since: epoch)
        else { throw .transient("its leader is not ready") }
        self.replica = replica
        end = Offset(rawValue: request.endOffset)
        let shape = broker.image.lakeTables[topic: topic]?.pointer.shape ?? .append
        needsOnlyLatest = shape.isUpsert && shape.histories.isEmpty && !shape.unwraps
        owed = request.firstEnd..<request.firstEnd
        let image: TopicImage? = broker.image.topics[topic]
        deleted = image?.deletedRows.runs ?? OffsetRuns()
        deletedOffsets = deleted.offsets(
            of: request.index, lossCount: image?.partition(request.index)?.lossCount ?? 0)
        skippedEnd = Offset(rawValue: request.copiedEnd)
        copiedEnd = image?.copiedEnd(of: request.index) ?? .zero
        keyFilter = image?.scaling.flatMap { scaling in
            let steps: Int = scaling.steps.count {
                $0.children.upperBound <= request.knownPartitionCount
            }
            return scaling.keyFilter(of: request.index, afterSteps: steps)
        }
        guard max(request.index + 1, request.knownPartitionCount) <= image?.partitions.count ?? .max
        else {
            throw .transient("its leader has not seen its rescaling")
        }
        findings = PartitionReport(of: request)
        // The end is final only if it is read after this.
        findings.closing = replica.settledClosing ?? -1
        let status = replica.status
        position = findings.position
        findings.startOffset = status.startOffset.rawValue
        findings.endOffset = status.lastStableOffset.rawValue
    }

    /// Begins at the first record of this log that the table lacks; no pair of epoch and offset comes twice.
    init(resuming request: PartitionRequest, of topic: Uuid, on broker: BrokerCore)
        throws(LakeError)
    {
        try self.init(request, of: topic, on: broker)
        let stored = position
        let found: Continuity
        do throws(ReplicaError) {
            found = try replica.continuity(of: stored.inLog, in: epoch)
        } catch {
            throw LakeError(ReadError(error))
        }
        // No leader loses records of its own epoch.
        let isAhead: Bool =
            stored.lastEpoch > epoch || stored.lastEpoch == epoch && replica.status.endOffset < next
        guard !isAhead || found.reusedEpoch != nil else {
            throw .otherHistory("the table is ahead of its log")
        }
        let gapEnd = position.resume(by: found)
        hasAdvanced = next > stored.nextOffset || stored.isBehind(lossCount: found.lossCount)
        if let gapEnd { _ = try skip(to: gapEnd) }
        // The last copied batch tells the epoch in which the table begins.
        if next < skippedEnd { position.move(to: skippedEnd.advanced(by: -1), behind: .none) }
    }

    /// Makes it show the records of deleted rows too, which consumers still get.
    mutating func showDeletedRecords() { deleted = OffsetRuns() }

    private var next: Offset { position.nextOffset }

    /// Where the table stands once it has the records that were taken.
    var report: PartitionReport {
        var report = findings
        if hasAdvanced { report.position = position }
        return report
    }

    /// Where the partition begins, where it goes on for the table, and where its stable records end.
    var bounds: PartitionReport {
        var bounds = findings
        bounds.nextOffset = findings.gapEnd > 0 ? findings.gapStart : next.rawValue
        return bounds
    }

    /// Passes the records of the next page to `take`, until that refuses one.
    ///
    /// `hold` gets the number of bytes that the page takes in memory.
    mutating func read(
        holding hold: (Int) -> Void, _ take: (borrowing Record, RecordBatchHeader) -> Bool
    ) throws(LakeError) -> Outcome {
        guard next < end else { return .end }
        let result = replica.readCommitted(at: next, in: epoch, maxBytes: Self.pageBytes)
        if result.logStartOffset > next { return try skip(to: result.logStartOffset) }
        if let slice = result.slice { hold(slice.count) }
        let page: CommittedPage
        do throws(ReadError) { page = try CommittedPage(result) } catch { throw LakeError(error) }
        guard !page.bytes.isEmpty else { return result.awaitsTier ? .loading : .end }
        let whole = replica.uncompactedStarts
        var limit: Offset = needsOnlyLatest ? whole.tombstones : whole.records
        // A derived log has offsets without records even where compaction has not been.
        if copiedEnd > .zero || replica.configuration.definition.isMerged {
            limit = min(limit, max(whole.tombstones, replica.cleanedTo ?? .zero))
        }
        owed = owed.lowerBound..<max(limit.rawValue, owed.lowerBound)
        let before = next
        var isWhole = true
        do throws(RecordBatchError) {
            try page.forEachBatch { (batch, isVisible) throws(RecordBatchError) in
                isWhole = try read(
                    batch, isVisible: isVisible, expanding: { hold(page.bytes.count + $0) }, take)
                return isWhole && next < end
            }
        } catch {
            throw LakeError(ReadError.damaged(at: next, error))
        }
        guard isWhole else { return .stopped }
        return next < end && next > before ? .more : .end
    }

    /// Notes offsets that the table cannot get; a report has one gap.
    private mutating func skip(to start: Offset) throws(LakeError) -> Outcome {
        let firstLost: Int64 = deletedOffsets.firstGap(from: next.rawValue)
        if firstLost < start.rawValue {
            guard findings.gapEnd == 0 else { throw .transient("its records are being deleted") }
            findings.gapStart = firstLost
            findings.gapEnd = start.rawValue
        }
        position.move(to: start, behind: position.lastEpoch)
        hasAdvanced = true
        return .more
    }

    /// Advances through a batch, and returns false if `take` has refused a record.
    private mutating func read(
        _ batch: borrowing RecordBatch, isVisible: Bool, expanding hold: (Int) -> Void,
        _ take: (borrowing Record, RecordBatchHeader) -> Bool
    ) throws(RecordBatchError) -> Bool {
        let header = batch.header
        // The start was chosen without the epochs that are only in the tier, and the table may have records of those.
        let seen = min(position.inLog.end(of: header.leaderEpoch) ?? next, header.nextOffset)
        var unseen = max(next, seen, min(skippedEnd, header.nextOffset))
        var isWhole = true
        var absent: Int64 = 0
        defer {
            advance(to: unseen, behind: header.leaderEpoch)
            findings.compactedOffsets += absent
        }
        let owed = owed
        let keyFilter: PartitionKeyFilter? = keyFilter
        let (deleted, partition): (OffsetRuns, Int32) = (deleted, findings.index)
        var shown: RecordBatchHeader = header
        if header.baseOffset < copiedEnd { shown.leaderEpoch = LeaderEpoch(rawValue: 0) }
        func countAbsent(before end: Offset) {
            absent += max(
                min(end.rawValue, owed.upperBound) - max(unseen.rawValue, owed.lowerBound), 0)
        }
        if isVisible {
            try batch.forEachRecord(taking: hold) { record in
                let offset = header.baseOffset.advanced(by: record.offsetDelta)
                guard offset >= unseen else { return true }
                isWhole =
                    keyFilter?.has(record) == false
                    || deleted.contains(
                        offset.rawValue, of: partition, epoch: header.leaderEpoch.rawValue)
                    || take(record, shown)
                guard isWhole else { return false }
                countAbsent(before: offset)
                unseen = offset.advanced(by: 1)
                return true
            }
        }
        if isWhole {
            countAbsent(before: isVisible ? header.nextOffset : header.baseOffset)
            unseen = header.nextOffset
        }
        return isWhole
    }

    private mutating func advance(to offset: Offset, behind epoch: LeaderEpoch) {
        guard offset > next else { return }
        position.read(to: offset, of: epoch)
        hasAdvanced = true
    }
}

extension PartitionReport {
    /// The report of a partition of which nothing was read.
    init(of request: PartitionRequest, _ fault: LakeError? = nil) {
        self.init()
        index = request.index
        nextOffset = request.nextOffset
        lastEpoch = request.lastEpoch
        epochEnds = request.epochEnds
        self.fault = fault
    }

    var position: LakeTable.Position {
        get {
            .init(
                nextOffset: Offset(rawValue: nextOffset),
                lastEpoch: LeaderEpoch(rawValue: lastEpoch), epochEnds: epochEnds)
        }
        set {
            nextOffset = newValue.nextOffset.rawValue
            lastEpoch = newValue.lastEpoch.rawValue
            epochEnds = newValue.epochEnds
        }
    }

    /// Why the leader has not come to the end.
    var fault: LakeError? {
        get {
            problem.map { LakeError(ErrorCode(rawValue: errorCode), "partition \(index): \($0)") }
        }
        set {
            errorCode = newValue?.code.rawValue ?? 0
            problem = newValue?.reason
        }
    }
}
