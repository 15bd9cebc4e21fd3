import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import Syscalls

/// Periodic work that keeps the share-state log short.
///
/// A key's state is its latest snapshot plus later updates, so the records before the oldest such snapshot can be
/// deleted. Idle ("cold") keys get a fresh snapshot so that they do not hold the log's start back. Records are deleted
/// only after the snapshots that replace them are synced and committed.
extension ShareStatePartition {
    /// The state of the periodic work that removes deleted topics and prunes the log.
    struct Maintenance {
        /// The topics were last compared with this version of the image.
        var topicsVersion: Int64?
        /// When cold keys last got snapshots, and where the log ended then.
        var snapshotted: (time: Instant, end: Offset)?
        var pruned: Instant?
        /// The log may begin at `start` when all before `goal` is durable.
        var plan: (start: Offset, goal: Offset)?
    }

    /// A log with more needless records is pruned before its time, so that the next coordinator loads quickly.
    private static var maxNeedlessRecords: Int { 100_000 }

    /// Removes the state of topics that were deleted.
    func forgetDeletedTopics(image: () -> MetadataImage, now: Timestamp) {
        let version = image().topicsVersion
        let keys: [SharePartitionKey] = state.withLock { state in
            guard state.obstacle == nil, state.maintenance.topicsVersion != version else {
                return []
            }
            state.maintenance.topicsVersion = version
            return Array(state.table.entries.keys)
        }
        guard !keys.isEmpty else { return }
        // This image is newer than the keys, so a topic that it lacks is not a new one.
        let topics = image().topics
        for key in keys.filter({ topics[$0.topicID] == nil }).sorted(by: {
            $0.description < $1.description
        }) {
            state.withLock { state in
                guard state.obstacle == nil else { return }
                if write(.init(kind: .tombstone, key: key), &state, now: now) != nil {
                    state.maintenance.topicsVersion = nil
                }
            }
        }
    }

    /// Renews old snapshots, and deletes the records before the oldest one.
    func prune(now: Instant, wallTime: Timestamp) {
        let status = replica.status
        state.withLock { state in
            guard state.obstacle == nil else { return }
            if let plan = state.maintenance.plan {
                guard status.syncedEnd >= plan.goal, replica.hasCommitted(plan.goal, inEpoch: epoch)
                else { return }
                // If the log refuses, the next plan covers these records too.
                _ = try? replica.deleteRecords(before: plan.start)
                state.maintenance.plan = nil
                return
            }
            let length = Int(state.end.rawValue - status.startOffset.rawValue)
            let isLong = length > Self.maxNeedlessRecords + 10 * state.table.entries.count
            let last = state.maintenance.snapshotted ?? (time: now, end: state.end)
            let pruned = state.maintenance.pruned ?? now
            state.maintenance.snapshotted = last
            state.maintenance.pruned = pruned
            if isLong || now.milliseconds(since: last.time) >= settings.coldSnapshotIntervalMs {
                renewSnapshots(before: last.end, &state, now: wallTime)
                state.maintenance.snapshotted = (now, state.end)
            }
            if isLong || now.milliseconds(since: pruned) >= settings.pruneIntervalMs {
                state.maintenance.pruned = now
                let start = state.oldestSnapshot
                if start > status.startOffset { state.maintenance.plan = (start, state.end) }
            }
        }
    }

    private func renewSnapshots(before offset: Offset, _ state: inout State, now: Timestamp) {
        // A log that ends in one snapshot for each key cannot get shorter.
        guard state.end.rawValue - state.oldestSnapshot.rawValue > state.table.entries.count else {
            return
        }
        let cold = state.table.entries.filter { $0.value.snapshotOffset < offset }
        for (key, entry) in cold.sorted(by: { $0.value.snapshotOffset < $1.value.snapshotOffset }) {
            guard write(entry.snapshot(of: key), &state, now: now) == nil else { return }
        }
    }
}

extension ShareStatePartition.State {
    fileprivate var oldestSnapshot: Offset {
        table.entries.values.reduce(end) { min($0, $1.snapshotOffset) }
    }
}
