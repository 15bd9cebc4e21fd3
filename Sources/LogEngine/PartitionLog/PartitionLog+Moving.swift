package import KafkaProtocol
package import Syscalls

/// Logs that move to another data directory (KIP-113).
///
/// The records are copied batch by batch while the log is in use. In the end the copy takes its place.
extension PartitionLog {
    /// An empty log for the copy of this one, in the directory of the same name on another disk.
    ///
    /// `offset` is where the first batch begins. Nothing is written before the first append.
    package func emptyCopy(
        from offset: Offset, in files: OpenFiles, now: Timestamp
    ) throws(LogError) -> PartitionLog {
        let copy = try PartitionLog(
            opening: directory, in: files, topicID: topicID, configuration: configuration, now: now)
        copy.begin(at: offset)
        return copy
    }

    /// How often the end of the log was cut: a copy from before may have records that are gone.
    package var truncations: Int { generation }

    /// Makes this copy, which has all records of `other`, the partition's log.
    ///
    /// Views of `other` are outdated afterwards, and the results of its pending syncs are ignored.
    package func takeOver(from other: PartitionLog, now: Timestamp) throws(LogError) {
        // Without a segment the next start would not know where the log ends.
        if segmentCount == 0, endOffset > .zero { try restart(at: endOffset, now: now) }
        try raiseStart(to: max(other.startOffset, startOffset))
        epochs = other.epochs
        epochsAreStored = false
        producers = other.producers
        verifications = other.verifications
        writtenMarkers = other.writtenMarkers
        succeed(other)
    }

    /// Continues the counts of the log whose place this one takes, so that work begun there is outdated here.
    func succeed(_ other: PartitionLog) {
        generation = max(generation, other.generation) + 1
        removals = other.removals + 1
        let more = other.appendedByteCount - appendedByteCount
        appendedByteCount += more
        appendedAtSnapshot += more
        appendedAtRecoveryPoint += more
    }
}
