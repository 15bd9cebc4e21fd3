/// Why the controller lets other brokers work in the place of one that it has not fenced (decision 36).
package enum HoldReason: Int8, Sendable {
    /// It has not answered two other nodes; it leaves the in-sync sets and the lead.
    case silent = 1
    /// Two leaders have dropped it as a slow follower; it gives up the lead.
    case slow = 2

    /// What a change of a registration has in the place of a reason when a hold ends.
    package static let ended: Int8 = -1
}

extension MetadataImage {
    /// Whether all brokers know of holds, and so mark the partitions whose leaders must stay.
    package var canHoldOut: Bool { clusterVersion >= 5 && !isMigrating }

    /// Whether a broker that was silent has to wait before it joins an in-sync set.
    ///
    /// It does not wait where it is needed: for a reassignment, or for the floor.
    package func keepsOut(_ id: Int32, of partition: PartitionImage, minInSync: () -> Int) -> Bool {
        brokers[id]?.heldOut == .silent && partition.adding.isEmpty && partition.removing.isEmpty
            && partition.isr.count { brokers[$0]?.heldOut != .silent }
                >= partition.inSyncFloor(minInSync())
    }
}
