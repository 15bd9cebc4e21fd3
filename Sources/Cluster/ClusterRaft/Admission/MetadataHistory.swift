import ClusterMetadata
import KafkaProtocol

/// A fingerprint of the committed part of a node's metadata log.
///
/// Raft assumes that two logs with the same epoch at an offset are equal up to there. That holds only while a majority
/// keeps its disks: voters that were emptied or restored from backups reuse epochs and offsets for other records. So
/// nodes compare their histories before a request reaches Raft.
package struct MetadataHistory: Equatable, Sendable {
    /// What tells a batch from another one at its offset: the checksum covers its records and their time.
    struct Batch: Equatable, Sendable {
        let epoch: LeaderEpoch
        let checksum: UInt32
    }

    /// Nil if the cluster has no mark before ``end``.
    var birth: ClusterIncarnation?
    /// The offset after the committed records.
    var end = Offset.zero
    /// The batch with the last of them; nil if only a snapshot has it.
    var last: Batch?

    /// Why two nodes cannot be in one cluster.
    package enum Conflict: Equatable, Sendable {
        /// They were founded apart.
        case otherCluster
        /// One has committed records that the other lacks or contradicts.
        case diverged
    }

    /// Compares the history of another node with this one.
    ///
    /// - Parameters:
    ///   - other: the history of the other node.
    ///   - completeEnd: the end of this node's log, if that must have all records that the other knows to be committed.
    ///   - batch: gives the batch of this node's log with an offset; nil if the log does not have it.
    /// - Returns: nil if nothing speaks against one history.
    func conflict(
        with other: MetadataHistory, completeEnd: Offset?, batch: (Offset) -> Batch?
    ) -> Conflict? {
        if lacks(other.birth) || other.lacks(birth) { return .otherCluster }
        if let completeEnd, other.end > completeEnd { return .diverged }
        guard let last = other.last, other.end > .zero, other.end != end || last != self.last,
            let own = batch(other.end.advanced(by: -1)), own.checksum != last.checksum
        else { return nil }
        // A batch that is not committed may be replaced, but only by one of another epoch.
        return other.end <= end || completeEnd != nil || own.epoch == last.epoch ? .diverged : nil
    }

    /// Whether this history has another mark, or has passed the offset of the mark without one.
    private func lacks(_ mark: ClusterIncarnation?) -> Bool {
        guard let mark else { return false }
        return birth.map { $0 != mark } ?? (end > mark.offset)
    }
}
