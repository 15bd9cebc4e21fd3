import KafkaProtocol
import LogEngine
import ObjectStorage
import ClusterReplication
import Syscalls
import LogTier

/// A partition's ``TieredLog``, as its replica reads it.
final class StoredLog: RemoteLog {
    private let log: TieredLog

    init(_ log: TieredLog) { self.log = log }

    func read(
        from offset: Offset, upTo end: Offset, maxBytes: Int, wholeFirstBatch: Bool,
        in pointer: TierPointer, for reader: TierReader
    ) throws(ReplicaError) -> RemoteBatches? {
        do throws(ReadPending) {
            return try log.read(
                from: offset, upTo: end, maxBytes: maxBytes, wholeFirstBatch: wholeFirstBatch,
                in: pointer, for: reader)
        } catch {
            throw ReplicaError(error)
        }
    }

    func offset(
        atOrAfter timestamp: Timestamp, among offsets: Range<Offset>, in pointer: TierPointer,
        for reader: TierReader, expandingTo limit: Int, taking memory: Decompression.Memory
    ) throws(ReplicaError) -> TimedOffset? {
        do throws(ReadPending) {
            return try log.offset(
                atOrAfter: timestamp, among: offsets, in: pointer, for: reader, expandingTo: limit,
                taking: memory)
        } catch {
            throw ReplicaError(error)
        }
    }

    func offsetOfMaxTimestamp(
        among offsets: Range<Offset>, orElse known: TimedOffset?, in pointer: TierPointer,
        for reader: TierReader, expandingTo limit: Int, taking memory: Decompression.Memory
    ) throws(ReplicaError) -> TimedOffset? {
        do throws(ReadPending) {
            return try log.offsetOfMaxTimestamp(
                among: offsets, orElse: known, in: pointer, for: reader, expandingTo: limit,
                taking: memory)
        } catch {
            throw ReplicaError(error)
        }
    }

    func epochs(
        around offset: Offset, in pointer: TierPointer, for reader: TierReader
    ) throws(ReplicaError) -> EpochHistory {
        do throws(ReadPending) {
            return try log.epochs(around: offset, in: pointer, for: reader)
        } catch {
            throw ReplicaError(error)
        }
    }

    func producers(
        atEndOf pointer: TierPointer, for reader: TierReader
    ) throws(ReplicaError) -> ProducerStates? {
        do throws(ReadPending) {
            return try log.producers(atEndOf: pointer, for: reader)
        } catch {
            throw ReplicaError(error)
        }
    }
}

extension ReplicaError {
    fileprivate init(_ pending: ReadPending) {
        self =
            switch pending {
            case .loading: .awaitsTier
            case .failed(let error): .tier(reason: error.reason)
            }
    }
}
