import Bytes
import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// The condition of a batch with the tag `ReadAt`: nobody else has written one of its keys since that offset.
///
/// The writer has made the batch from rows that it has read, and has seen all committed records below `ReadAt`. The
/// leader reads the rest of its log, and appends the batch only if the log still ends where that reading has ended. So
/// the check keeps no state, and a new leader makes it as well as the old one.
///
/// Records of open and aborted transactions count too, except those of the batch's own transaction. The check runs on
/// the event loop, so a request may read only a little. A batch whose check is unfinished gets OFFSET_NOT_AVAILABLE and
/// the offset that the check has reached, with which its writer sends it again.
struct WriteCondition {
    /// What the checks of one request may read, in about 5 ms.
    static let maxRequestBytes: Int = 2 << 20
    /// What a read of the log and the header of a batch count as.
    private static let stepBytes: Int = 512

    private let own: RecordBatchHeader
    private var keys: Set<[UInt8]> = []
    /// No record from `ReadAt` up to here has one of the keys.
    private var checkedEnd: Offset

    /// Takes a valid batch.
    init(of bytes: RawSpan, readAt: Offset, _ memory: Decompression.Memory) throws(ProduceRefusal) {
        var keys: Set<[UInt8]> = []
        do throws(RecordBatchError) {
            let batch: RecordBatch = try RecordBatch(atFrontOf: bytes)
            try batch.forEachRecord(taking: memory) { record in
                if let key = record.key { keys.insert(key.array) }
                return true
            }
            own = batch.header
        } catch {
            throw ProduceRefusal(error)
        }
        self.keys = keys
        checkedEnd = readAt
    }

    /// Continues the check, and returns where the log must end when the batch is appended.
    ///
    /// It returns nil for the retry of a batch that the log has, which must get its first answer again.
    mutating func check(in replica: Replica, budget: inout Int, _ memory: Decompression.Memory)
        throws(ProduceRefusal) -> Offset?
    {
        guard !replica.has(own) else { return nil }
        var request: ReadRequest = ReadRequest()
        request.replicaID = -2
        while budget > 0 {
            budget -= Self.stepBytes
            // Small batches of this turn may still be in a buffer, where no read sees them.
            do { try replica.writeAppends() } catch { throw ProduceRefusal(error) }
            guard checkedEnd != replica.status.endOffset else { return checkedEnd }
            let result: ReadResult = replica.read(at: checkedEnd, request)
            if case .log(.outOfRange)? = result.error { throw Self.conflict }
            if let error = result.error { throw ProduceRefusal(error) }
            if let slice = result.slice {
                try check(slice, budget: &budget, memory)
            } else {
                // Committed offsets without a batch are a gap in the log.
                guard !result.awaitsTier, checkedEnd < result.highWatermark else {
                    throw Self.conflict
                }
                checkedEnd = result.highWatermark
            }
        }
        var unfinished: ProduceRefusal = ProduceRefusal(ErrorCode.offsetNotAvailable)
        unfinished.checkedEnd = checkedEnd
        throw unfinished
    }

    private mutating func check(
        _ slice: FileSlice, budget: inout Int, _ memory: Decompression.Memory
    )
        throws(ProduceRefusal)
    {
        var batches: [(header: RecordBatchHeader, position: Int)] = []
        var room: Int = budget
        do {
            try slice.forEachHeader { header, position in
                batches.append((header, position))
                room -= Self.stepBytes + (mayConflict(header) ? header.byteCount : 0)
                return room > 0
            }
        } catch {
            throw ProduceRefusal(ErrorCode.kafkaStorageError)
        }
        for (header, position) in batches {
            budget -= Self.stepBytes
            if mayConflict(header) {
                guard let bytes = try? slice.file.bytes(in: position..<position + header.byteCount)
                else { throw ProduceRefusal(ErrorCode.kafkaStorageError) }
                try check(batch: unsafe bytes.span.bytes, budget: &budget, memory)
            }
            checkedEnd = header.nextOffset
            guard budget > 0 else { return }
        }
    }

    private func check(batch bytes: RawSpan, budget: inout Int, _ memory: Decompression.Memory)
        throws(ProduceRefusal)
    {
        var isChanged: Bool = false
        var expandedBytes: Int = 0
        do throws(RecordBatchError) {
            let batch: RecordBatch = try RecordBatch(atFrontOf: bytes)
            let base: Offset = batch.header.baseOffset
            try batch.forEachRecord(taking: memory) { record in
                expandedBytes += record.value?.byteCount ?? 0
                guard base.advanced(by: record.offsetDelta) >= checkedEnd,
                    let key = record.key?.array
                else { return true }
                isChanged = keys.contains(key)
                return !isChanged
            }
        } catch {
            throw ProduceRefusal(ErrorCode.kafkaStorageError)
        }
        budget -= max(bytes.byteCount, expandedBytes)
        if isChanged { throw Self.conflict }
    }

    private func mayConflict(_ other: RecordBatchHeader) -> Bool {
        let isOfSameTransaction: Bool =
            own.isTransactional && other.producerID == own.producerID
            && other.producerEpoch == own.producerEpoch
        return !other.isControl && !isOfSameTransaction
    }

    private static var conflict: ProduceRefusal {
        var refusal: ProduceRefusal = ProduceRefusal(ErrorCode.invalidUpdateVersion)
        refusal.message = "Another writer has changed one of the rows since they were read."
        return refusal
    }
}
