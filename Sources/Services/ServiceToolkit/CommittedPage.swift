package import ClusterReplication
package import KafkaProtocol
import LogEngine
import Syscalls

/// Why a replica gives no records; the cause is a sentence about the partition, without a capital and a period.
package typealias ReadError = ServiceError<String>

/// The batches of one read from a replica's log or the tier, copied into memory.
///
/// A service reads committed records page by page: it calls ``Replica/readCommitted(at:in:maxBytes:allowsFollower:)``,
/// makes a page of the result, checks that it continues what it has read before, and goes through its records.
package struct CommittedPage {
    /// Whole batches; empty if the read has found none.
    package let bytes: [UInt8]
    /// Whether it is empty because nothing is left to read, and not because the batches must be loaded first.
    package private(set) var isAtEnd: Bool = false
    private var aborted: AbortedBatches = AbortedBatches()
    private var isValidated: Bool = false

    /// Copies the batches of a read, or throws its error; it may block on the disk.
    ///
    /// An offset out of range and a short read are transient errors: the log was cut in the meantime.
    package init(_ result: ReadResult) throws(ReadError) {
        if case .log(.outOfRange)? = result.error { throw .changed }
        if let error = result.error { throw ReadError(error) }
        guard let slice = result.slice else {
            bytes = []
            isAtEnd = !result.awaitsTier && !result.hasMore
            return
        }
        do throws(Errno) {
            bytes = try slice.file.bytes(in: slice.offset..<slice.offset + slice.count)
        } catch {
            throw .permanent("its log cannot be read: \(error)")
        }
        guard bytes.count == slice.count else { throw .changed }
        aborted = AbortedBatches(result.aborted)
    }

    /// Takes batches that another broker has read, of which none counts as aborted.
    package init(batches: [UInt8], isValidated: Bool = false) {
        bytes = batches
        self.isValidated = isValidated
    }

    /// Validates each batch and passes it to `body`, until that returns false.
    ///
    /// `isVisible` is false for markers and aborted batches, whose records a `read_committed` consumer does not get.
    package func forEachBatch(
        _ body: (borrowing RecordBatch, _ isVisible: Bool) throws(RecordBatchError) -> Bool
    ) throws(RecordBatchError) {
        let bytes = bytes
        let all = unsafe bytes.span.bytes
        var position = 0
        while position < all.byteCount {
            let batch = try RecordBatch(atFrontOf: all.extracting(droppingFirst: position))
            let header = batch.header
            if !isValidated { try batch.validate() }
            guard try body(batch, !header.isControl && !aborted.contains(header)) else { return }
            position += header.byteCount
        }
    }

    /// Passes the visible records from `start` on to `take`, until it refuses one or a batch begins at `end` or later.
    ///
    /// The batches before a damaged one count, and the page that begins with that one throws.
    ///
    /// - Returns: where to go on, and whether all batches were read.
    package func forEachRecord(
        from start: Offset, before end: Offset = Offset(rawValue: .max),
        _ take: (borrowing Record, RecordBatchHeader, Offset) -> Bool
    ) throws(ReadError) -> (next: Offset, isWhole: Bool) {
        var next: Offset = start
        var stop: Offset?
        var isFirstBatch: Bool = true
        do throws(RecordBatchError) {
            try forEachBatch { (batch, isVisible) throws(RecordBatchError) in
                let header: RecordBatchHeader = batch.header
                if header.baseOffset >= end {
                    stop = end
                } else if isVisible {
                    try batch.forEachRecord { record in
                        let offset: Offset = header.baseOffset.advanced(by: record.offsetDelta)
                        if offset >= next, !take(record, header, offset) { stop = offset }
                        return stop == nil
                    }
                }
                next = stop ?? max(next, header.nextOffset)
                isFirstBatch = false
                return stop == nil
            }
        } catch {
            if isFirstBatch { throw .damaged(at: next, error) }
            return (next, false)
        }
        return (next, stop == nil)
    }
}

extension Replica {
    /// Reads as a `read_committed` consumer does, but only if the replica is still in this leader epoch.
    package func readCommitted(
        at offset: Offset, in epoch: LeaderEpoch, maxBytes: Int, allowsFollower: Bool = false,
        passesOpenTransactions: Bool = false
    ) -> ReadResult {
        var request = ReadRequest()
        request.currentLeaderEpoch = epoch
        request.isolation = .readCommitted
        request.maxBytes = maxBytes
        request.allowsFollower = allowsFollower
        request.passesOpenTransactions = passesOpenTransactions
        return read(at: offset, request)
    }
}

extension ReadError {
    /// Classifies the error of a read.
    package init(_ error: ReplicaError) {
        switch error {
        case .tier(let reason): self = .permanent("the tier does not give its records: \(reason)")
        case .log(let error): self = .permanent("its log cannot be read: \(error)")
        case .awaitsTier: self = .transient("its epochs are being read from the tier")
        default: self = .transient("its leader has changed")
        }
    }

    /// The error for a log that is no longer as the reader has seen it.
    package static var changed: ReadError { .transient("its log has changed") }

    /// Creates the error for a batch that is not valid.
    package static func damaged(at offset: Offset, _ error: RecordBatchError) -> ReadError {
        .permanent("the batch at offset \(offset) is damaged: \(error)")
    }
}
