package import Configuration
package import KafkaProtocol
package import Syscalls

/// Decides, batch by batch in the order of the log, whether compaction keeps records, tombstones and markers.
///
/// A tombstone or marker is removed in two steps. One round stamps its batch with a *delete horizon*, and a round after
/// that time removes it. Readers have until then to see it.
package struct BatchRetention {
    private let now: Int64
    /// The time from which tombstones that are compacted now may go.
    private let horizon: Int64
    /// The log has not compacted batches from this offset on, so a horizon in them is another replica's.
    private let firstDirty: Offset
    private let mappedEnd: Offset
    /// Tombstones and markers from this offset on stay.
    private let purgeLimit: Offset
    private let keyFilter: PartitionKeyFilter?
    /// The producers whose current transaction still has batches in the log.
    private var writing: Set<ProducerID> = []
    /// The offsets of the markers whose transactions still have batches in the log.
    private var unspentMarkers: Set<Offset> = []
    /// The highest leader epoch so far; it starts at 0, because no epoch can precede that one.
    private var epoch = LeaderEpoch(rawValue: 0)

    package init(
        _ configuration: TopicConfiguration, now: Timestamp,
        firstDirty: Offset = Offset(rawValue: .max), mappedEnd: Offset,
        purgeLimit: Offset = Offset(rawValue: .max), partition: Int32
    ) {
        // Without its tombstone, a key's older record in another place, or its copy in a child, would be current again.
        let hasCopies: Bool =
            !configuration.definition.state.divergedKeys.isEmpty
            || configuration.definition.state.scaling?.attempt != nil
        self.purgeLimit = hasCopies ? .zero : purgeLimit
        keyFilter = configuration.removalOfMovedKeys(in: partition, now: now)
        self.firstDirty = firstDirty
        self.mappedEnd = mappedEnd
        self.now = now.rawValue
        horizon = now.advanced(byMilliseconds: configuration.deleteRetentionMs).rawValue
    }

    /// What becomes of a batch's records.
    package struct Records {
        /// Whether all records are removed.
        let allGo: Bool
        /// Whether tombstones are removed, because their delete horizon has passed.
        let tombstonesGo: Bool
        /// The horizon that the batch gets if it needs one.
        let horizon: Int64?
        /// The records that it does not have are the moved keys of a rescaling, and are removed.
        var keyFilter: PartitionKeyFilter?

        /// Whether compacting this batch may remove a tombstone or a marker.
        func mayPurge(from header: RecordBatchHeader) -> Bool {
            header.recordCount > 0 && (header.isControl ? allGo : tombstonesGo)
        }
    }

    /// Judges the next batch.
    ///
    /// A marker goes when no batch of its transaction is left, and its horizon is over. A tombstone
    /// is given its horizon only in a round that has removed everything older of its key.
    ///
    /// A horizon that was copied from a leader begins anew. This log may still have the older records,
    /// and a reader who has just got one of them needs time to reach the tombstone or the marker.
    package mutating func judge(_ header: RecordBatchHeader, isAborted: Bool) -> Records {
        let hasOwnHorizon = header.attributes.hasDeleteHorizon && header.lastOffset < firstDirty
        let isOver = hasOwnHorizon && header.baseTimestamp <= now && header.lastOffset < purgeLimit
        let mayGetHorizon = !hasOwnHorizon && header.lastOffset < mappedEnd
        guard header.isControl else {
            if header.isTransactional { writing.insert(header.producerID) }
            return Records(
                allGo: isAborted, tombstonesGo: isOver,
                horizon: mayGetHorizon ? horizon : nil, keyFilter: keyFilter)
        }
        let isSpent = writing.remove(header.producerID) == nil
        if !isSpent { unspentMarkers.insert(header.lastOffset) }
        let needsHorizon = isSpent || header.attributes.hasDeleteHorizon
        return Records(
            allGo: isSpent && isOver, tombstonesGo: false,
            horizon: needsHorizon && mayGetHorizon ? horizon : nil)
    }

    /// Whether the next batch is the first of its leader epoch.
    mutating func beginsEpoch(_ header: RecordBatchHeader) -> Bool {
        defer { epoch = max(epoch, header.leaderEpoch) }
        return header.leaderEpoch > epoch
    }

    /// Returns the entries of an aborted-transaction index that must be kept.
    ///
    /// An entry must not outlive its marker, since readers skip the producer's batches from the entry's
    /// offset to the marker.
    package mutating func takeRows(
        from rows: [AbortedTransaction]
    ) -> GrowingList<AbortedTransaction> {
        defer { unspentMarkers = [] }
        return GrowingList(rows.filter { unspentMarkers.contains($0.lastOffset) })
    }
}
