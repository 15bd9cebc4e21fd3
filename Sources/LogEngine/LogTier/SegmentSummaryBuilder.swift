import Bytes
import KafkaProtocol
import LogEngine
import Syscalls

/// Collects what an object tells about its batches.
struct SegmentSummaryBuilder {
    let start: Offset
    /// What is known of the producers behind the last batch.
    var producers: ProducerStates
    /// The size of the batches.
    private(set) var byteCount = 0
    private var details = SegmentDetails()
    private var epochs = EpochHistory()
    private var firstTimestamp: Int64?
    /// The largest timestamp of any batch, including empty batches, which keep their timestamps.
    private var latestTimestamp: Int64 = -1
    private let now: Timestamp

    init(from start: Offset, producers: ProducerStates? = nil, now: Timestamp) {
        self.start = start
        self.producers = producers ?? ProducerStates(from: start)
        self.now = now
    }

    /// Adds the next batch.
    mutating func note(_ batch: RawSpan, _ header: RecordBatchHeader) {
        details.note(header, at: byteCount)
        byteCount += header.byteCount
        epochs.assign(header.leaderEpoch, at: header.baseOffset)
        firstTimestamp = firstTimestamp ?? header.maxTimestamp
        latestTimestamp = max(latestTimestamp, header.maxTimestamp)
        _ = producers.takeIn(
            header, header.isControl ? TransactionMarker(of: batch) : nil, now: now)
    }

    /// The object for the batches; the age of records without timestamps counts from `modified`.
    func copy(
        of batches: FileSlice, as id: Uuid, endingAt end: Offset, modified: Timestamp,
        aborted: [AbortedTransaction]
    ) -> SegmentCopy {
        var details = details
        var producers = producers
        producers.end = end
        // All these transactions have ended, and the details list the aborted ones. They are closed in the snapshot, so
        // that a marker that is lost later cannot leave one open.
        for open in producers.open { producers.producers[open.producerID]?.transactionStart = nil }
        producers.open = []
        producers.advanced(highWatermark: end)
        details.aborted = aborted
        details.producers = producers.snapshot
        let bytes = details.bytes
        let latest = latestTimestamp >= 0 ? Timestamp(rawValue: latestTimestamp) : modified
        return SegmentCopy(
            segment: TieredSegment(
                id: id, baseOffset: start, endOffset: end, byteCount: byteCount,
                detailsByteCount: bytes.count, firstTimestamp: firstTimestamp ?? -1,
                largestTimestamp: details.chunks.map(\.largestTimestamp).max() ?? -1,
                latestTime: latest),
            epochs: epochs.entries, producers: producers, batches: batches, details: bytes)
    }
}
