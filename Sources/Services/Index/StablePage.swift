import ClusterReplication
import KafkaProtocol
import LogEngine
import ServiceToolkit
import Syscalls

/// The committed records of a leader or a follower, checked against the ``StableRecords`` that the index relies on.
struct StablePage {
    private let page: CommittedPage
    private let range: Range<Offset>

    private static let changed: ReadError = .transient("its log has changed")

    /// Reads at least one batch from an offset below `log.end`, if there is any.
    init(of replica: Replica, _ log: StableRecords, at offset: Offset, maxBytes: Int)
        throws(ReadError)
    {
        let result = replica.readCommitted(
            at: offset, in: log.leaderEpoch, maxBytes: maxBytes, allowsFollower: true)
        if case .log(.outOfRange)? = result.error { throw Self.changed }
        if let error = result.error { throw ReadError(error) }
        guard !result.awaitsTier, offset < log.end, result.lastStableOffset >= log.end,
            result.purge.allowsCopy(from: offset, with: log.purge),
            result.slice != nil || !result.hasMore
        else { throw Self.changed }
        range = offset..<log.end
        do throws(Errno) { page = try CommittedPage(result) } catch { throw .unreadable(error) }
        guard page.bytes.count == result.slice?.count ?? 0 else { throw Self.changed }
    }

    /// Whether compaction has removed records from it.
    var lacksRecords: Bool {
        let bytes: [UInt8] = page.bytes
        guard !bytes.isEmpty else { return true }
        return unsafe bytes.span.bytes.lacksRecords(from: range.lowerBound)
    }

    /// Passes the committed records to `take` until it refuses one, and returns where to go on.
    func read(_ take: (borrowing Record, RecordBatchHeader, Offset) -> Bool) throws(ReadError)
        -> Offset
    {
        guard !page.bytes.isEmpty else { return range.upperBound }
        var next = range.lowerBound
        var stop: Offset?
        var isFirstBatch = true
        do throws(RecordBatchError) {
            try page.forEachBatch { (batch, isVisible) throws(RecordBatchError) in
                let header = batch.header
                if header.baseOffset >= range.upperBound {
                    stop = range.upperBound
                } else if isVisible {
                    try batch.forEachRecord { record in
                        let offset = header.baseOffset.advanced(by: record.offsetDelta)
                        if offset >= next, !take(record, header, offset) { stop = offset }
                        return stop == nil
                    }
                }
                next = stop ?? header.nextOffset
                isFirstBatch = false
                return stop == nil
            }
        } catch {
            // The batches before a damaged one count, and the next page reports the damage.
            if isFirstBatch { throw .damaged(at: next, error) }
        }
        return next
    }
}
