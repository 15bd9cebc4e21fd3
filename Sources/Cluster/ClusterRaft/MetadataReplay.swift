package import Bytes
package import ClusterMetadata
package import KafkaProtocol
package import Raft

/// Rebuilds the metadata image and the history of the voters from the snapshot and the log at startup.
///
/// Records at or above the high watermark may still be truncated by a new leader, so ``committed`` stops before them.
/// Changes of the voters are read up to the log's end, because Raft applies them before they are committed.
package struct MetadataReplay {
    package var memberships: MembershipHistory
    package var deleted: Set<Uuid> = []
    /// The image of the records that are known to be committed, and the offset after them.
    package var committed: (image: MetadataImage, next: Offset)
    private var all: (image: MetadataImage, next: Offset)
    private let knownEnd: Offset
    /// What `kafka-storage format` has put into the snapshot at offset 0; it counts once a controller has appended it.
    private var formatted: MetadataImage?

    /// Begins with the snapshot; `membership` holds as long as no record names voters.
    package init(_ files: MetadataFiles, _ membership: Membership, clusterID: String) {
        let snapshot = files.snapshot
        if let snapshot, snapshot.end == .zero {
            // The voters of `kafka-storage format`; the first leader writes them to the log (KIP-853).
            memberships = MembershipHistory(initial: snapshot.membership ?? membership)
            formatted = snapshot.image
        } else {
            memberships = MembershipHistory(
                initial: membership, entries: snapshot?.membershipEntries ?? [])
        }
        let image: MetadataImage? = snapshot?.end == .zero ? nil : snapshot?.image
        all = (image ?? MetadataImage(clusterID: clusterID), snapshot?.end ?? .zero)
        committed = all
        knownEnd = files.log.highWatermark
    }

    /// Replays the log from the snapshot's end offset.
    package mutating func read(_ log: MetadataLog) throws(ClusterError) {
        let before: MembershipHistory = memberships
        try replay(log)
        // Version 0.5.0 has worked with the formatted records without appending them.
        guard let formatted, all.image.metadataVersion == 0, !all.image.brokers.isEmpty else {
            return
        }
        memberships = before
        all = (formatted, .zero)
        committed = all
        try replay(log)
    }

    private mutating func replay(_ log: MetadataLog) throws(ClusterError) {
        let start = all.next
        try check(log, start)
        var (image, next) = all
        var isCommitted = true
        let end = try log.forEach(from: start) { item in
            switch item {
            case .membership(let batch): memberships.append(batch)
            case .control: break
            case .record(let record, let offset, let epoch):
                if isCommitted, offset >= knownEnd {
                    committed = (image, next)
                    isCommitted = false
                }
                for topic in image.apply(record).removedTopics { deleted.insert(topic.id) }
                image.offset = offset
                image.epoch = epoch
                next = offset.advanced(by: 1)
            }
        }
        all = (image, end)
        if isCommitted { committed = (image, next) }
    }

    /// Makes this node the only voter if it ran alone so far, and neither the log nor the settings name the voters.
    ///
    /// This is the case when the settings of a single node were changed to point to other nodes. The evidence is that
    /// the node elected itself, and that no other broker or controller is registered.
    mutating func adoptSoleVoter(_ local: Voter, _ election: ElectionState?) {
        let id = local.key.id
        guard memberships.latest.voters.ids.isEmpty, election?.leader == id,
            election?.vote?.id == id, all.next > .zero,
            all.image.brokers.keys.allSatisfy({ $0 == id.rawValue }),
            all.image.controllers.keys.allSatisfy({ $0 == id.rawValue })
        else { return }
        memberships = MembershipHistory(
            initial: Membership(version: 0, voters: VoterSet([local])))
    }

    /// Counts everything as committed, because no other node can have more.
    package mutating func commitAll() { committed = all }

    private func check(_ log: MetadataLog, _ start: Offset) throws(ClusterError) {
        let first = log.startOffset
        let end = log.endOffset
        guard first <= start, start <= end || start == .zero else {
            throw .storage(
                "The metadata log reaches from \(first) to \(end), and the snapshot ends at "
                    + "\(start): records between them are lost")
        }
    }
}
