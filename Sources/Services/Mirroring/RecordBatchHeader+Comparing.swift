package import KafkaProtocol

extension RecordBatchHeader {
    /// Whether two logs that have these batches hold different records at some offset.
    ///
    /// Each cluster compacts on its own. That keeps a batch's offsets and producer, but not its checksum. A batch without
    /// records proves nothing, because the mirror makes such batches up.
    package func contradicts(_ other: RecordBatchHeader) -> Bool {
        guard baseOffset <= other.lastOffset, other.baseOffset <= lastOffset,
            recordCount > 0, other.recordCount > 0
        else { return false }
        if !isCompacted, !other.isCompacted, checksum != other.checksum { return true }
        return (baseOffset, lastOffset, producerID, baseSequence)
            != (other.baseOffset, other.lastOffset, other.producerID, other.baseSequence)
    }

    private var isCompacted: Bool { recordCount <= lastOffsetDelta || attributes.hasDeleteHorizon }
}
