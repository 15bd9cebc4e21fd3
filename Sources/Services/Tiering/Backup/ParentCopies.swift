import Bytes
import ClusterReplication
import KafkaProtocol
import LogEngine
import LogTier
import Syscalls

/// Offsets of a rescaling's child that the tier has only in its parent.
///
/// Readers pass over a parent's moved keys. So a restore must copy them into the child again, or they would be in no
/// partition.
struct ParentCopies: Sendable {
    /// Those of the parent.
    let objects: TierObjects
    let pointer: TierPointer
    let offsets: Range<Offset>

    /// Appends the records of the child's keys at their old offsets, and returns the keys of lost segments.
    func restore(to child: Replica, keeping keyFilter: PartitionKeyFilter, now: Timestamp)
        throws(TierFailure) -> [String]
    {
        let start: Offset = max(offsets.lowerBound, pointer.startOffset)
        let lost: [String] = try objects.forEachCommittedBatch(of: pointer, in: offsets) {
            batch throws(LogError) in
            let header: RecordBatchHeader = batch.header
            var copy: RecordBatchBuilder = RecordBatchBuilder(
                compression: Compression(header.attributes.compression ?? .none))
            let base: Offset = max(header.baseOffset, start)
            copy.header.baseOffset = base
            var isEmpty: Bool = true
            do throws(RecordBatchError) {
                try batch.forEachRecord { record in
                    let offset: Offset = header.baseOffset.advanced(by: record.offsetDelta)
                    guard offset >= start, offset < offsets.upperBound, keyFilter.has(record)
                    else { return true }
                    copy.append(
                        like: record, timestamp: header.timestamp(ofDelta: record.timestampDelta),
                        value: record.value, offsetDelta: Int32(base.distance(to: offset)))
                    isEmpty = false
                    return true
                }
            } catch {
                throw .corruptBatch(at: header.baseOffset)
            }
            if !isEmpty { try Self.append(copy, to: child, now: now) }
        }
        guard child.status.endOffset < offsets.upperBound else { return lost }
        var last: RecordBatchBuilder = RecordBatchBuilder()
        last.header.baseOffset = offsets.upperBound.advanced(by: -1)
        last.header.lastOffsetDelta = 0
        do throws(LogError) { try Self.append(last, to: child, now: now) } catch {
            throw .log(error)
        }
        return lost
    }

    private static func append(
        _ batch: consuming RecordBatchBuilder, to child: Replica, now: Timestamp
    ) throws(LogError) {
        var buffer: ByteBuffer = batch.finish()
        var frame: MutableRawSpan = buffer.mutableBytes
        do throws(ReplicaError) {
            try child.append(restored: &frame, now: now)
        } catch {
            guard case .log(let cause) = error else { throw .outOfService }
            throw cause
        }
    }
}
