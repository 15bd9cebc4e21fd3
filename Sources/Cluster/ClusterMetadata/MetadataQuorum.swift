package import KafkaProtocol
package import Syscalls

/// The log of the cluster's metadata, as the controller sees it.
package protocol MetadataQuorum: AnyObject, Sendable {
    /// The offset that the next record gets.
    var nextOffset: Offset { get }

    /// Appends the records as one batch: after a crash all of them are there, or none.
    ///
    /// They are in the page cache on return; they count once they are committed. Called with the
    /// controller's lock held.
    ///
    /// `base` is ``nextOffset`` as the records assume it, and `epoch` the one in which this node's
    /// controller leads.
    ///
    /// - Returns: the offset of the last record; nil if the log does not end at `base` any more.
    /// - Throws: ``ClusterError/notController`` if this node no longer leads in the epoch, and
    ///   ``ClusterError/storage(_:)``; the log is as it was.
    func append(
        _ records: [MetadataRecord], at base: Offset, in epoch: LeaderEpoch, now: Timestamp
    ) throws(ClusterError) -> Offset?

    /// Requests a commit of what was appended. Called when the controller's lock is let go.
    func requestCommit()
}
