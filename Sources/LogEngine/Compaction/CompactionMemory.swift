internal import Telemetry

/// The memory that a round of compaction has entered in the ledger.
///
/// It covers the table and the buffers. Only one user of the ledger at a time may also decompress a very large batch.
final class CompactionMemory {
    private let ledger: MemoryLedger?
    private let kept: Int
    /// What any batch may expand to without waiting for others.
    private let allowance: Int
    /// What is entered for the batch at work, where it is large.
    private var expanded = 0

    /// The size of the read buffer and the write buffer together.
    private static let buffers = 2 << 20

    /// The memory of a round with a table for so many keys.
    convenience init(_ limits: CompactionLimits, keys: Int) {
        self.init(
            limits.memory,
            keeping: LatestOffsets.byteCount(keys: keys, bytes: limits.tableBytes) + Self.buffers)
    }

    /// The memory of work that keeps so many bytes beside the batch that it decompresses.
    init(_ ledger: MemoryLedger?, keeping byteCount: Int) {
        self.ledger = ledger
        allowance = (ledger?.ceiling ?? .max) / 32
        kept = byteCount
        ledger?.enter(kept, in: .cleaner)
    }

    deinit {
        endBatch()
        ledger?.enter(-kept, in: .cleaner)
    }

    /// Reserves memory for decompressing the current batch; a large one waits for other large work to end.
    func expand(to byteCount: Int) {
        guard let ledger, byteCount > max(allowance, expanded) else { return }
        if expanded == 0 { ledger.awaitLarge() }
        ledger.enter(byteCount - expanded, in: .decompression)
        expanded = byteCount
    }

    /// Releases the memory of the current batch.
    func endBatch() {
        guard let ledger, expanded > 0 else { return }
        ledger.enter(-expanded, in: .decompression)
        ledger.endLarge()
        expanded = 0
    }
}
