import ClusterReplication
import KafkaProtocol
import LogEngine
import ServiceToolkit

/// The committed records of a leader or a follower, checked against the ``StableRecords`` that the index relies on.
struct StablePage {
    private let page: CommittedPage
    private let range: Range<Offset>
    private let passed: [OpenTransaction]

    /// Reads at least one batch from an offset below `log.written.end`, if there is any.
    ///
    /// A page that begins before `log.end` ends there. A later one passes over the transactions that are undecided.
    init(of replica: Replica, _ log: StableRecords, at offset: Offset, maxBytes: Int)
        throws(ReadError)
    {
        let isEarly: Bool = offset >= log.end
        let result = replica.readCommitted(
            at: offset, in: log.leaderEpoch, maxBytes: maxBytes, allowsFollower: true,
            passesOpenTransactions: isEarly)
        page = try CommittedPage(result)
        guard !page.bytes.isEmpty || page.isAtEnd, offset < log.written.end,
            result.lastStableOffset >= log.end, result.highWatermark >= log.written.end,
            result.purge.allowsCopy(from: offset, with: log.purge)
        else { throw .changed }
        range = offset..<(isEarly ? log.written.end : log.end)
        passed = isEarly ? log.written.undecided : []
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
        return try page.forEachRecord(from: range.lowerBound, before: range.upperBound) {
            record, header, offset in
            passed.contains { $0.producerID == header.producerID && $0.firstOffset <= offset }
                || take(record, header, offset)
        }.next
    }
}
