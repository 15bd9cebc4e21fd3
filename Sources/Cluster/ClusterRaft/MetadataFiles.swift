package import ClusterMetadata
package import ClusterReplication
package import Configuration
import KafkaProtocol
package import LogEngine
package import Raft
package import Syscalls
package import Telemetry

/// The metadata log, the newest snapshot and the election state, as a node finds them at startup.
///
/// Raft is safe only if a voter remembers its vote and the records that it has acknowledged. This type detects that
/// either was lost (``isIncomplete``), and can set damaged files aside so that the leader sends them again.
package struct MetadataFiles {
    package let log: MetadataLog
    /// The newest snapshot that is not damaged.
    let snapshot: MetadataSnapshot.Contents?
    let hasDamagedSnapshot: Bool
    /// The contents of the file `quorum-state`; nil if it does not exist or is damaged.
    package let election: ElectionState?
    /// Whether records are missing that were known to be committed.
    private(set) var lacksRecords: Bool

    /// Access to the files, and the broker log to which damage is reported.
    package struct Storage {
        package let files: OpenFiles
        /// What the checkpoints say about the log.
        package let history: LogHistory
        package let syncs: SyncQueue
        package let brokerLog: BrokerLog

        package init(files: OpenFiles, history: LogHistory, syncs: SyncQueue, brokerLog: BrokerLog)
        {
            self.files = files
            self.history = history
            self.syncs = syncs
            self.brokerLog = brokerLog
        }
    }

    /// Opens the log, and reads the other files.
    ///
    /// With `replacesDamage`, a node that knows other voters sets aside files that it cannot replay. It begins
    /// without metadata then, and the leader sends all of it again.
    package static func open(
        _ configuration: BrokerConfiguration, clusterID: String, _ storage: Storage,
        replacesDamage: Bool, now: Timestamp
    ) throws(ClusterError) -> MetadataFiles {
        let disk = storage.files.disk
        let history = storage.history
        let nodes = try RaftQuorum.reading { () throws(Errno) in try ClusterNodes.load(from: disk) }
        let isReplaceable = replacesDamage && nodes.haveOtherVoters(configuration)
        do throws(LogError) {
            do throws(LogError) {
                let files = try MetadataFiles(configuration, clusterID, storage, history, now)
                if isReplaceable || nodes.isOnlyVoter { try files.checkBatches() }
                return files
            } catch .damaged where isReplaceable, .corruptBatch where isReplaceable {
                try setAside(on: disk, storage.brokerLog, now: now)
                var files = try MetadataFiles(configuration, clusterID, storage, .none, now)
                files.lacksRecords = true
                return files
            }
        } catch {
            throw .storage(nodes.explain(error))
        }
    }

    /// Replaces the files with the metadata from the object store, so that the only voter leads in its claim's epoch.
    ///
    /// A crash may leave anything, because every start does this again.
    package static func replace(
        with claimed: ClaimedArchive, _ configuration: BrokerConfiguration, _ storage: Storage,
        now: Timestamp
    ) throws(ClusterError) -> MetadataFiles {
        let disk: any Disk = storage.files.disk
        try RaftQuorum.reading { () throws(Errno) in
            try disk.makeDirectory(MetadataLog.directory)
            for name in try MetadataSnapshot.names(on: disk) where name != QuorumState.fileName {
                try disk.remove("\(MetadataLog.directory)/\(name)")
            }
            var file = Replacements(on: disk)
            let election = ElectionState(epoch: Epoch(rawValue: claimed.claim.rawValue - 1))
            try QuorumState(election, version: 0).store(with: &file)
            try file.place()
            guard claimed.end > .zero else { return }
            try MetadataSnapshot.write(claimed.image, .none, end: claimed.end, on: disk, now: now)
        }
        do throws(LogError) {
            let files = try MetadataFiles(
                configuration, claimed.image.clusterID, storage, .none, now)
            try files.log.restart(at: claimed.end, now: now)
            return files
        } catch {
            throw .storage("The metadata log cannot be written: \(error)")
        }
    }

    /// Closes the log and throws if a batch after the snapshot is damaged or missing.
    private func checkBatches() throws(LogError) {
        guard let damage = log.damage(from: snapshot?.end ?? .zero) else { return }
        _ = log.close()
        throw .corruptBatch(at: damage)
    }

    private init(
        _ configuration: BrokerConfiguration, _ clusterID: String, _ storage: Storage,
        _ history: LogHistory, _ now: Timestamp
    ) throws(LogError) {
        let disk = storage.files.disk
        var isDamaged = false
        do throws(Errno) {
            try MetadataSnapshot.removeUnfinished(from: disk)
            snapshot = try MetadataSnapshot.load(
                clusterID: clusterID, from: disk, brokerLog: storage.brokerLog,
                noting: &isDamaged)
            election = try QuorumState.load(on: disk)
        } catch {
            throw .disk(error)
        }
        hasDamagedSnapshot = isDamaged
        log = try MetadataLog(
            configuration, in: storage.files, history, syncs: storage.syncs,
            snapshotEnd: snapshot.flatMap { $0.isShared(by: configuration) ? $0.end : nil },
            now: now)
        do throws(Errno) {
            // Only after opening the log: if the directory exists earlier, the log runs recovery, which costs three
            // syncs.
            try disk.makeDirectory(MetadataLog.directory)
        } catch {
            throw .disk(error)
        }
        let snapshotEnd = snapshot?.end ?? .zero
        lacksRecords =
            max(log.endOffset, snapshotEnd) < history.highWatermark || log.startOffset > snapshotEnd
    }

    /// Renames the log's directory, which removes log, snapshots and vote in one atomic step.
    ///
    /// The checkpoints describe the old log until they are rewritten. A startup before then finds that the new log
    /// lacks those records, treats it as damaged too, and calls this again.
    private static func setAside(
        on disk: any Disk, _ brokerLog: BrokerLog, now: Timestamp
    ) throws(LogError) {
        let name = "\(MetadataLog.directory).\(now.rawValue)\(RetiredName.Kind.stray.rawValue)"
        do throws(Errno) {
            guard try !MetadataSnapshot.names(on: disk).isEmpty else { return }
            try disk.rename(MetadataLog.directory, to: name)
            try disk.syncDirectory("")
        } catch {
            throw .disk(error)
        }
        brokerLog.damagedMetadata(keptIn: name)
    }

    /// Whether the log is whole and names this replica as the only voter.
    ///
    /// Then no other node can have had its vote, and it needs no new identity if the file `quorum-state` is lost.
    package func isOnlyVoter(_ replica: ReplicaKey, _ clusterID: String) -> Bool {
        guard !lacksRecords else { return false }
        var replay = MetadataReplay(self, .none, clusterID: clusterID)
        guard (try? replay.read(log)) != nil else { return false }
        return replay.memberships.latest.voters.isOnly(replica)
    }

    /// Whether the node has lost its vote or committed records, on which other nodes may rely.
    package var isIncomplete: Bool { lacksRecords || election == nil }
}

extension MetadataSnapshot.Contents {
    /// Whether other nodes vote too, and so have all committed records.
    fileprivate func isShared(by configuration: BrokerConfiguration) -> Bool {
        membership.map { $0.voters.ids != [NodeID(rawValue: configuration.nodeID)] }
            ?? configuration.quorum.hasOthers(than: configuration.nodeID)
    }
}

extension ClusterNodes {
    /// Says why the log cannot be opened, and what is left to do if it is damaged.
    fileprivate func explain(_ error: LogError) -> String {
        let reason: String
        switch error {
        case .damaged(let damage): reason = "\(damage)"
        case .corruptBatch(let offset): reason = "a batch is damaged at or after offset \(offset)"
        default: return "The metadata log cannot be opened: \(error)"
        }
        let recovery = ", or run `strom cluster recover` on a node that has it, and join that node"
        return "The metadata log is damaged or missing: \(reason). "
            + "Restore \(MetadataLog.directory) from a backup\(isOnlyVoter ? recovery : "")"
    }

    /// Whether the stored nodes or the settings name other voters.
    fileprivate func haveOtherVoters(_ configuration: BrokerConfiguration) -> Bool {
        let hasOthers = configuration.quorum.hasOthers(than: configuration.nodeID)
        guard configuration.quorum.voters.isEmpty else { return hasOthers }
        return !isOnlyVoter && (hasOthers || !addresses.isEmpty)
    }
}
