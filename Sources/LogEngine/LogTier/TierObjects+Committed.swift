package import KafkaProtocol
package import LogEngine
import ObjectStorage

extension TierObjects {
    /// Shows the committed batches with records in a range of offsets; it waits for the object store.
    ///
    /// - Returns: the keys of the segments that are damaged or gone, which it passes over.
    package func forEachCommittedBatch(
        of pointer: TierPointer, in offsets: Range<Offset>,
        _ body: (borrowing RecordBatch) throws(LogError) -> Void
    ) throws(TierFailure) -> [String] {
        let segments: [TieredSegment] = try TierFailure.ofStore { () throws(ObjectStoreError) in
            var manifest: TierManifest = try self.manifest(pointer)
            try manifest.dissolvePages(from: 0, contents(of:))
            return manifest.segments
        }
        var lost: [String] = []
        for segment in segments where offsets.overlaps(segment.baseOffset..<segment.endOffset) {
            do throws(TierFailure) {
                let details: SegmentDetails = try TierFailure.ofStore {
                    () throws(ObjectStoreError) in try self.details(of: segment)
                }
                let aborted: AbortedBatches = AbortedBatches(details.aborted)
                try forEachBatch(of: segment, details) { batch, _ throws(LogError) in
                    let header: RecordBatchHeader = batch.header
                    if !header.isControl, !aborted.contains(header),
                        offsets.overlaps(header.baseOffset..<header.nextOffset)
                    {
                        try body(batch)
                    }
                    return header.nextOffset < offsets.upperBound
                }
            } catch {
                guard case .store(let cause) = error, cause.isLoss else { throw error }
                lost.append(folder.key(of: segment))
            }
        }
        return lost
    }
}
