import Bytes
package import KafkaProtocol
import Syscalls
package import Telemetry

/// The first batches of a slice, as a consumer gets them: without the moved keys of a rescaling, and with a ``GapBatch``.
///
/// Offsets, transactions and their markers are as in the log. Without a gap batch, every batch stays, if need be without records.
package struct FilteredBatches: Sendable {
    /// The batches in the log that it stands for.
    package let source: FileSlice
    /// Nil if the consumer gets them as they are.
    package let bytes: [UInt8]?

    /// Reads at least one batch, and otherwise no more than `maxBytes`; it may wait for the disk and for memory.
    ///
    /// It ends before a damaged batch, which must not get a new checksum, and throws if that is the first.
    package init(
        _ slice: FileSlice, keeping keyFilter: PartitionKeyFilter?, gap: GapBatch? = nil,
        maxBytes: Int,
        ledger: MemoryLedger? = nil
    ) throws(LogError) {
        let stored: [UInt8] = try Self.front(of: slice, maxBytes: maxBytes)
        let all: RawSpan = unsafe stored.span.bytes
        let memory: CompactionMemory = CompactionMemory(ledger, keeping: 2 * stored.count)
        var output: ByteBuffer = ByteBuffer()
        var position: Int = 0
        var hasChanged: Bool = false
        var last: RecordBatchHeader?
        var recordsEnd: Offset = .zero
        while position < all.byteCount {
            defer { memory.endBatch() }
            do throws(RecordBatchError) {
                let batch = try RecordBatch(atFrontOf: all.extracting(droppingFirst: position))
                let header: RecordBatchHeader = batch.header
                try batch.validate()
                var end: Offset = header.recordCount == 0 ? recordsEnd : header.nextOffset
                var filtered: FilteredBatch = .whole
                let kept: Int = output.count
                if !header.isControl, header.recordCount > 0, keyFilter != nil || header.hasGaps {
                    end = recordsEnd
                    filtered = try batch.filter(horizon: nil, taking: memory.expand, into: &output)
                    {
                        guard keyFilter?.has($0) != false else { return false }
                        end = header.baseOffset.advanced(by: $0.offsetDelta).advanced(by: 1)
                        return true
                    }
                }
                switch filtered {
                case .whole: output.append(batch.bytes)
                case .empty: _ = header.writeEmpty(into: &output)
                case .rewritten: break
                }
                let isLeftOut: Bool =
                    gap?.leavesOut(header, recordsEnd: end, after: recordsEnd) == true
                if isLeftOut { output.truncate(to: kept) }
                hasChanged = hasChanged || isLeftOut || filtered != .whole
                position += header.byteCount
                last = header
                recordsEnd = end
            } catch {
                break
            }
        }
        guard let last else {
            throw .corruptBatch(at: RecordBatchHeader(all)?.baseOffset ?? .none)
        }
        if gap?.write(behind: last, recordsEnd: recordsEnd, into: &output) == true {
            hasChanged = true
        }
        source = slice.part(at: slice.offset..<slice.offset + position)
        let written: RawSpan = output.bytes
        bytes = hasChanged ? unsafe written.withUnsafeBytes { unsafe Array($0) } : nil
    }

    private static func front(of slice: FileSlice, maxBytes: Int) throws(LogError) -> [UInt8] {
        do throws(Errno) {
            var count: Int = min(slice.count, maxBytes)
            try slice.forEachHeader { first, _ in
                count = min(slice.count, max(count, first.byteCount))
                return false
            }
            // The last batch may be cut, which ends the filtering as a damaged one does.
            return try slice.file.bytes(in: slice.offset..<slice.offset + count)
        } catch {
            throw .disk(error)
        }
    }
}
