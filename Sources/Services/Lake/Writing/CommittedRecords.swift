import Bytes
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// The records of a partition that this broker leads, as a `read_committed` consumer sees them, from the log or the tier.
///
/// Each read names the leader epoch, so the log cannot be cut between two of them.
struct CommittedRecords {
    /// How a page has ended.
    enum Outcome {
        /// More may follow.
        case more
        /// The order's end is reached, or no batch is left before it.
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
    /// Whether the table should take that position; it goes back in a log only to read there.
    private var hasAdvanced: Bool = false
    private let replica: Replica
    private let epoch: LeaderEpoch
    private let end: Offset

    static let pageBytes = 1 << 20

    /// Begins at the order's offset.
    init(_ order: PartitionOrder, of topic: Uuid, on broker: BrokerCore) throws(LakeFault) {
        epoch = LeaderEpoch(rawValue: order.leaderEpoch)
        guard let replica = broker.replica(of: topic, order.index),
            replica.hasTakenOver(since: epoch)
        else { throw .passing("its leader is not ready") }
        self.replica = replica
        end = Offset(rawValue: order.endOffset)
        let status = replica.status
        findings = PartitionReport(of: order)
        position = findings.position
        findings.startOffset = status.startOffset.rawValue
        findings.endOffset = status.lastStableOffset.rawValue
    }

    /// Begins at the first record of this log that the table lacks; no pair of epoch and offset comes twice.
    init(behind order: PartitionOrder, of topic: Uuid, on broker: BrokerCore) throws(LakeFault) {
        try self.init(order, of: topic, on: broker)
        let last = position.lastEpoch
        let known: EpochEnd?
        let resumption: TableResumption
        do throws(ReplicaError) {
            resumption = try replica.resumption(of: position)
            known = try replica.endOffset(forEpoch: last, currentLeaderEpoch: epoch)
        } catch {
            throw LakeFault(error)
        }
        // No leader loses records of its own epoch.
        guard last < epoch || known?.endOffset ?? .zero >= next else {
            throw .otherHistory("the table is ahead of its log")
        }
        hasAdvanced = resumption.position.nextOffset > next
        position = resumption.position
        if let end = resumption.gapEnd { _ = try skip(to: end) }
    }

    private var next: Offset { position.nextOffset }

    /// Where the table stands once it has the records that were taken.
    var report: PartitionReport {
        var report = findings
        if hasAdvanced { report.position = position }
        return report
    }

    /// Where the partition begins, where it goes on for the table, and where its stable records end.
    var survey: PartitionReport {
        var survey = findings
        survey.nextOffset = findings.gapEnd > 0 ? findings.gapStart : next.rawValue
        return survey
    }

    /// Shows the records of the next page with their batches, until `take` refuses one.
    ///
    /// `hold` is told how many bytes the page takes.
    mutating func read(
        holding hold: (Int) -> Void, _ take: (borrowing Record, RecordBatchHeader) -> Bool
    ) throws(LakeFault) -> Outcome {
        var request = ReadRequest()
        (request.currentLeaderEpoch, request.isolation) = (epoch, .readCommitted)
        request.maxBytes = Self.pageBytes
        guard next < end else { return .end }
        let result = replica.read(at: next, request)
        if result.logStartOffset > next { return try skip(to: result.logStartOffset) }
        if let error = result.error { throw LakeFault(error) }
        if result.awaitsTier { return .loading }
        guard let slice = result.slice else { return .end }
        hold(slice.count)
        let (before, bytes) = (next, try Self.bytes(of: slice))
        do throws(RecordBatchError) {
            let isWhole = try walk(
                unsafe bytes.span.bytes, AbortedBatches(result.aborted),
                expanding: { hold(slice.count + $0) }, take)
            guard isWhole else { return .stopped }
        } catch {
            throw .lasting("the batch at offset \(next) is damaged: \(error)")
        }
        return next < end && next > before ? .more : .end
    }

    /// Notes offsets that the table cannot get; a report has one gap.
    private mutating func skip(to start: Offset) throws(LakeFault) -> Outcome {
        guard findings.gapEnd == 0 else { throw .passing("its records are being deleted") }
        (findings.gapStart, findings.gapEnd) = (next.rawValue, start.rawValue)
        position.move(to: start, behind: position.lastEpoch)
        hasAdvanced = true
        return .more
    }

    private mutating func walk(
        _ bytes: RawSpan, _ aborted: AbortedBatches, expanding hold: (Int) -> Void,
        _ take: (borrowing Record, RecordBatchHeader) -> Bool
    ) throws(RecordBatchError) -> Bool {
        var place = 0
        while place < bytes.byteCount, next < end {
            let batch = try RecordBatch(atFrontOf: bytes.extracting(place..<bytes.byteCount))
            let header = batch.header
            place += header.byteCount
            try batch.validate()
            // Epochs that are only in the tier have not counted for the start, and the table may have some of them.
            let seen = min(position.end(of: header.leaderEpoch) ?? next, header.nextOffset)
            var (unseen, isWhole) = (max(next, seen), true)
            defer { advance(to: unseen, behind: header.leaderEpoch) }
            if !header.isControl, !aborted.contains(header) {
                try batch.forEachRecord(taking: hold) { record in
                    let offset = header.baseOffset.advanced(by: record.offsetDelta)
                    guard offset >= unseen else { return true }
                    isWhole = take(record, header)
                    if isWhole { unseen = offset.advanced(by: 1) }
                    return isWhole
                }
            }
            guard isWhole else { return false }
            unseen = header.nextOffset
        }
        return true
    }

    private mutating func advance(to offset: Offset, behind epoch: LeaderEpoch) {
        guard offset > next else { return }
        position.read(to: offset, of: epoch)
        hasAdvanced = true
    }

    private static func bytes(of slice: FileSlice) throws(LakeFault) -> [UInt8] {
        do throws(Errno) {
            return try slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
        } catch {
            throw .lasting("its log cannot be read: \(error)")
        }
    }
}

extension LakeFault {
    fileprivate init(_ error: ReplicaError) {
        switch error {
        case .tier(let reason): self = .lasting("the tier does not give its records: \(reason)")
        case .log(let error): self = .lasting("its log cannot be read: \(error)")
        case .awaitsTier: self = .passing("its epochs are being read from the tier")
        default: self = .passing("its leader has changed")
        }
    }
}

extension PartitionReport {
    /// The report of a partition of which nothing was read.
    init(of order: PartitionOrder, _ fault: LakeFault? = nil) {
        self.init()
        (index, nextOffset, lastEpoch) = (order.index, order.nextOffset, order.lastEpoch)
        epochEnds = order.epochEnds
        self.fault = fault
    }

    var position: LakeTable.Position {
        get {
            .init(
                nextOffset: Offset(rawValue: nextOffset),
                lastEpoch: LeaderEpoch(rawValue: lastEpoch), epochEnds: epochEnds)
        }
        set {
            (nextOffset, lastEpoch) = (newValue.nextOffset.rawValue, newValue.lastEpoch.rawValue)
            epochEnds = newValue.epochEnds
        }
    }

    /// Why the leader has not come to the end.
    var fault: LakeFault? {
        get {
            problem.map { LakeFault(ErrorCode(rawValue: errorCode), "partition \(index): \($0)") }
        }
        set { (errorCode, problem) = (newValue?.code.rawValue ?? 0, newValue?.reason) }
    }
}
