import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// Why a log gives no records.
enum LogSetback: Error {
    /// They are being loaded from the tier, or the replica has just changed.
    case passing
    case lasting(String)
}

/// Batches of a leader or a follower, from its log or the tier, as a `read_committed` consumer gets them.
struct StablePage {
    private let bytes: [UInt8]
    private let aborted: AbortedBatches
    private let range: Range<Offset>

    /// Reads at least one batch from an offset below `log.end`, if there is any.
    init(of replica: Replica, _ log: StableRecords, at offset: Offset, maxBytes: Int)
        throws(LogSetback)
    {
        var request = ReadRequest()
        (request.currentLeaderEpoch, request.isolation) = (log.leaderEpoch, .readCommitted)
        (request.maxBytes, request.allowsFollower) = (maxBytes, true)
        let result = replica.read(at: offset, request)
        switch result.error {
        case nil: break
        case .log(.outOfRange)?: throw .passing
        case .log(let error)?: throw .lasting("its log cannot be read: \(error)")
        case .tier(let reason)?: throw .lasting("the tier does not give its records: \(reason)")
        default: throw .passing
        }
        guard !result.awaitsTier, offset < log.end, result.lastStableOffset >= log.end,
            result.purge.allowsCopy(from: offset, with: log.purge),
            result.slice != nil || !result.hasMore
        else { throw .passing }
        (aborted, range) = (AbortedBatches(result.aborted), offset..<log.end)
        guard let slice = result.slice else {
            bytes = []
            return
        }
        do throws(Errno) {
            bytes = try slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
        } catch {
            throw .lasting("its log cannot be read: \(error)")
        }
        guard bytes.count == slice.count else { throw .passing }
    }

    /// Shows the committed records until `take` refuses one, and returns where to go on.
    func read(_ take: (borrowing Record, RecordBatchHeader, Offset) -> Bool) throws(LogSetback)
        -> Offset
    {
        let bytes = bytes
        guard !bytes.isEmpty else { return range.upperBound }
        let all = unsafe bytes.span.bytes
        var (place, next) = (0, range.lowerBound)
        do throws(RecordBatchError) {
            while place < bytes.count {
                let batch = try RecordBatch(atFrontOf: all.extracting(droppingFirst: place))
                let header = batch.header
                try batch.validate()
                guard header.baseOffset < range.upperBound else { return range.upperBound }
                var refused: Offset?
                if !header.isControl, !aborted.contains(header) {
                    try batch.forEachRecord { record in
                        let offset = header.baseOffset.advanced(by: record.offsetDelta)
                        if offset >= next, !take(record, header, offset) { refused = offset }
                        return refused == nil
                    }
                }
                if let refused { return refused }
                (place, next) = (place + header.byteCount, header.nextOffset)
            }
        } catch {
            guard place > 0 else {
                throw .lasting("the batch at offset \(next) is damaged: \(error)")
            }
        }
        return next
    }
}
