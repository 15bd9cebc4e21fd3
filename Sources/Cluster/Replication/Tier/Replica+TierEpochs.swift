package import KafkaProtocol
package import LogEngine
import Syscalls

/// The leader epochs of records that have left the disk.
extension Replica {
    /// Finds where another log parts from this one, if the epochs on the disk do not reach back before `end`.
    ///
    /// `compare` gets the epochs of ever older parts of the object store, until it names an offset other than their first.
    /// They close with an epoch that no log has.
    ///
    /// - Returns: `end` if the logs agree up to there, or the disk has the epochs.
    /// - Throws: ``ReplicaError/awaitsTier`` while a manifest is loaded.
    package func firstDifferenceInTier(before end: Offset, _ compare: (EpochHistory) -> Offset)
        throws(ReplicaError) -> Offset
    {
        let found = state.withLock { state -> (range: TieredRange, start: Offset)? in
            guard let tier = state.tier, let pointer = tier.pointer, end <= pointer.endOffset,
                end <= state.log?.epochs.entries.first?.startOffset ?? end
            else { return nil }
            return (
                TieredRange(source: tier.log, pointer: pointer),
                max(state.startOffset, pointer.startOffset)
            )
        }
        guard let (range, start) = found else { return end }
        var end = end
        while end > start {
            var epochs = try range.log.epochs(
                around: end.advanced(by: -1), in: range.pointer, for: tierReader)
            epochs.assign(LeaderEpoch(rawValue: .max), at: end)
            let (first, difference) = (epochs.entries[0].startOffset, compare(epochs))
            guard difference == first, first < end else { return min(difference, end) }
            end = first
        }
        return end
    }
}
