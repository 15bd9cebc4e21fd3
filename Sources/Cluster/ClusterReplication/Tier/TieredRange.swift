import KafkaProtocol
import LogEngine
import Syscalls

/// Records that the object store has, and the log of this broker has no more.
///
/// It is taken under the replica's lock, and read without it: see ``RemoteLog``.
struct TieredRange: Sendable {
    let source: (any RemoteLog)?
    let pointer: TierPointer

    var log: any RemoteLog {
        get throws(ReplicaError) {
            guard let source else { throw .tier(reason: "strom.tier is not set") }
            return source
        }
    }
}

extension ReadResult {
    /// Whether one of its batches belongs to a transaction.
    func hasTransactions() throws(LogError) -> Bool {
        guard let slice else { return false }
        var isFound = false
        do throws(Errno) {
            try slice.forEachHeader { header, _ in
                isFound = header.isTransactional
                return !isFound
            }
        } catch {
            throw .disk(error)
        }
        return isFound
    }

    /// Takes the batches from `offset` on out of the object store, or notes that they are being loaded.
    mutating func take(
        from tiered: TieredRange, at offset: Offset, upTo end: Offset, _ request: ReadRequest,
        for reader: @autoclosure () -> TierReader
    ) throws(ReplicaError) {
        guard request.replicaID < 0 else { throw .movedToTier }
        do throws(ReplicaError) {
            let found = try tiered.log.read(
                from: offset, upTo: end, maxBytes: request.maxBytes,
                wholeFirstBatch: request.wholeFirstBatch, in: tiered.pointer, for: reader())
            slice = found?.slice
            hasMore = found.map { $0.end < end } ?? !request.wholeFirstBatch
            if request.seesCommittedOnly { aborted = found?.aborted ?? [] }
        } catch {
            guard case .awaitsTier = error else { throw error }
            awaitsTier = true
        }
    }
}
