import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import KafkaProtocol
import LogTier
import ObjectStorage
import Syscalls
import Telemetry

/// A pass that is to begin.
struct DueSweep: Sendable {
    let time: Timestamp
    /// Whether it counts as one of an orphan's two passes; the others delete only ``FinalOrphans``.
    let isFull: Bool
}

/// Deletes the objects that brokers have uploaded and no partition refers to any more; it runs on the active
/// controller.
///
/// A deletion cannot be undone, and the metadata alone does not prove that an object is unused. A backup of this
/// cluster may use the same store (``HistoryCheck``). Restored clusters may read the object (``OtherClusters``). And
/// this cluster may itself be a snapshot that lacks the object's records (``UnknownUploads``).
final class OrphanSweeper: Sendable {
    private let tier: Tier
    private let jobs: TierJobs
    private let log: Log
    /// What the last pass over the objects found, by cluster; empty if this node did not make it as the controller.
    private let sweeps = Lock<[String: OrphanSweep]>([:])
    private let starts: LogStarts = LogStarts()

    init(_ tier: Tier, _ jobs: TierJobs, _ log: Log) {
        self.tier = tier
        self.jobs = jobs
        self.log = log
    }

    /// Forgets the orphans that earlier passes have found.
    func forgetOrphans() { sweeps.withLock { $0 = [:] } }

    /// Begins a pass over the objects of this cluster, and of those that it has inherited.
    ///
    /// The pass ends when `isAlone` no longer says that this is the only history.
    func sweep(
        on broker: BrokerCore, _ due: DueSweep, while isAlone: @escaping @Sendable () -> Bool
    ) {
        jobs.run(.sweep) { [weak broker, self] in
            guard let broker, let name = broker.image.tierName else { return }
            // Entries with an @ name histories of this cluster, not other clusters.
            let inherited = jobs.configuration.inheritedClusters.filter { !$0.contains("@") }
            let others = OtherClusters(
                beside: name, inherited: inherited, in: tier.store, now: due.time)
            for cluster in Set([name] + inherited).sorted() {
                do throws(ObjectStoreError) {
                    if cluster != name, try !mayInherit(cluster, by: broker.image, others) {
                        continue
                    }
                    try sweep(cluster, on: broker, due, others, isAlone)
                } catch {
                    guard !broker.isStopping else { return }
                    log.warning(
                        "cannot look for objects that no partition refers to; trying again later",
                        ["reason": error.reason])
                }
            }
            guard !others.users.isEmpty else { return }
            log.info(
                "some objects stay because other clusters need them",
                ["clusters": others.users.sorted().joined(separator: ",")])
        }
    }

    /// Whether this cluster may delete the orphans of a cluster in `strom.tier.inherited.clusters`.
    ///
    /// The setting is not enough: a broker that starts on an empty disk has it too, and would take every object for an
    /// orphan. So this cluster must be a restored one, and the other must have been silent for a day.
    private func mayInherit(
        _ cluster: String, by image: MetadataImage, _ others: OtherClusters
    ) throws(ObjectStoreError) -> Bool {
        let isRestored = image.overrides(of: .cluster)[TierHistory.originKey] != nil
        if !isRestored, try !others.sharesTopic(cluster, with: image) {
            log.warning(
                "strom.tier.inherited.clusters has no effect, because this cluster was not restored",
                ["cluster": cluster])
            return false
        }
        guard let last = try others.lastActivity(of: cluster) else { return true }
        log.info(
            "the objects of an inherited cluster stay until it has been silent for a day",
            ["cluster": cluster, "last": last.iso8601])
        return false
    }

    private func sweep(
        _ cluster: String, on broker: BrokerCore, _ due: DueSweep, _ others: OtherClusters,
        _ isAlone: () -> Bool
    ) throws(ObjectStoreError) {
        let earlier: OrphanSweep? = due.isFull ? sweeps.withLock { $0[cluster] } : nil
        var sweep = earlier ?? OrphanSweep(tier.store, prefix: cluster + "/")
        defer { if due.isFull { sweeps.withLock { [sweep] in $0[cluster] = sweep } } }
        // An operator who names another history gives up its uploads.
        let givesUp = jobs.configuration.inheritedClusters.contains { $0.contains("@") }
        let isOwn = cluster == broker.image.tierName
        let unknown = isOwn && !givesUp ? UnknownUploads(in: tier.store, starts: starts.known) : nil
        let final: FinalOrphans = FinalOrphans(
            of: cluster, on: broker, jobs.configuration, others, in: tier.store)
        let result = try sweep.pass(at: due.time, finalAgeMs: final.ageMs) {
            keys throws(ObjectStoreError) in
            try references(to: keys, of: cluster, on: broker, others, unknown, isAlone)
        }
        if let unknown {
            unknown.report(of: cluster, to: broker.alerts, log)
            starts.ask(about: unknown.folders, from: broker)
        }
        if result.deleted > 0 {
            log.info(
                "deleted objects that no partition refers to", ["objects": "\(result.deleted)"])
        }
        guard let reason = result.firstFailure, !broker.isStopping else { return }
        log.warning(
            "cannot delete some objects that no partition refers to; trying again later",
            ["failures": "\(result.failures)", "first": reason])
    }

    /// Returns the keys that must not be deleted.
    ///
    /// These are the objects that this cluster's newest image or another cluster refers to, those that
    /// ``UnknownUploads`` protects, and those whose keys do not have the form that brokers write.
    private func references(
        to keys: [String], of cluster: String, on broker: BrokerCore, _ others: OtherClusters,
        _ unknown: UnknownUploads?, _ isAlone: () -> Bool
    ) throws(ObjectStoreError) -> Set<String> {
        let image = broker.image
        guard broker.controller.isActive, isAlone(), !broker.isStopping, let name = image.tierName
        else { throw .unavailable("this node is not the cluster's only controller any more") }
        var used: Set<String> = []
        var partitions: [TierFolder: [String]] = [:]
        let needed: [Uuid: Int64] = image.firstNeededObjects
        for key in keys where !WalFolder(of: cluster).isTemporary(key) {
            if let (wal, number) = WalFolder(of: cluster).object(at: key) {
                if number >= needed[wal] ?? .max { used.insert(key) }
                continue
            }
            let folder = TierObjectName(key).map {
                TierFolder(cluster: name, topicID: $0.topicID, partition: $0.partition)
            }
            if let folder, key.hasPrefix(folder.path(in: cluster)) {
                partitions[folder, default: []].append(key)
            } else {
                used.insert(key)
            }
        }
        for (folder, keys) in partitions.sorted(by: { $0.value[0] < $1.value[0] }) {
            let topic = image.topics[folder.topicID]
            let partition = topic?.anyPartition(folder.partition.rawValue)
            if let pointer = partition?.tier {
                let log = tier.log(of: folder.topicID, folder.partition, in: name)
                used.formUnion(log.references(to: keys, from: pointer))
            }
            let left = keys.filter { !used.contains($0) }
            guard !left.isEmpty else { continue }
            let swept = TierFolder(
                cluster: cluster, topicID: folder.topicID, partition: folder.partition)
            used.formUnion(try others.references(to: left, in: swept))
            guard let unknown, let topic, let partition else { continue }
            // A topic that is not tiered may have become so after the snapshot from which this cluster has started.
            let settings: TopicConfiguration = broker.configuration(of: topic)
            let isGivenUp: Bool = !settings.remoteStorageEnable && settings.remoteLogDeleteOnDisable
            guard partition.tier != nil || !isGivenUp else { continue }
            used.formUnion(
                try unknown.references(to: left, in: folder, of: topic.name, at: partition.tier))
        }
        return used
    }
}
