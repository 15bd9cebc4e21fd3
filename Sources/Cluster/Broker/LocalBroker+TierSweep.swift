import ClusterAlerts
import ClusterController
import ClusterMetadata
import Configuration
import KafkaProtocol
import LogTier
import ObjectStorage
import Syscalls
import Telemetry

/// The active controller deletes the objects that brokers have made and no partition refers to any more.
///
/// Its metadata can prove that only while no other history uses the store: see ``HistoryCheck``.
extension LocalBroker {
    static var tierSweepTask: PeriodicTask {
        PeriodicTask(everyMs: OrphanSweep.intervalMs) { broker, times in
            broker.reconciler.tier?.history.sweep(at: times.trustedTime)
        }
    }

    /// Begins a pass over the objects of this cluster, and of those that it has inherited.
    func sweep(_ tier: BrokerTier, now: Timestamp) {
        tier.run(.sweep) { [weak self] in
            guard let self, let name = image.tierName else { return }
            // The others are labels of this cluster's own histories.
            let inherited = tier.configuration.inheritedClusters.filter { !$0.contains("@") }
            for cluster in Set([name] + inherited).sorted() {
                do throws(ObjectStoreError) {
                    if cluster != name, try !hasEnded(cluster, in: tier, now: now) { continue }
                    try sweep(cluster, in: tier, now: now)
                } catch {
                    guard !isStopping else { return }
                    brokerLog.log.warning(
                        "cannot look for objects that no partition refers to; trying again later",
                        ["reason": error.reason])
                }
            }
        }
    }

    /// A cluster that runs leaves a mark in its catalog every hour.
    private func hasEnded(
        _ cluster: String, in tier: BrokerTier, now: Timestamp
    ) throws(ObjectStoreError) -> Bool {
        let versions = try TierCatalog(of: cluster, in: tier.tier.store).versions()
        guard let last = versions.map(\.modified).max(),
            last.rawValue >= now.rawValue - OrphanSweep.grace
        else { return true }
        brokerLog.log.info(
            "the objects of an inherited cluster stay until it has been silent for a day",
            ["cluster": cluster, "last": last.iso8601])
        return false
    }

    private func sweep(
        _ cluster: String, in tier: BrokerTier, now: Timestamp
    ) throws(ObjectStoreError) {
        var sweep =
            tier.sweeps.withLock { $0[cluster] }
            ?? OrphanSweep(tier.tier.store, prefix: cluster + "/")
        defer { tier.sweeps.withLock { [sweep] in $0[cluster] = sweep } }
        let result = try sweep.pass(at: now) { keys throws(ObjectStoreError) in
            try references(to: keys, of: cluster, in: tier)
        }
        if result.deleted > 0 {
            brokerLog.log.info(
                "deleted objects that no partition refers to", ["objects": "\(result.deleted)"])
        }
        guard let reason = result.firstFailure, !isStopping else { return }
        brokerLog.log.warning(
            "cannot delete some objects that no partition refers to; trying again later",
            ["failures": "\(result.failures)", "first": reason])
    }

    /// The objects that the partitions of the newest image refer to, and those that no broker has made.
    private func references(
        to keys: [String], of cluster: String, in tier: BrokerTier
    ) throws(ObjectStoreError) -> Set<String> {
        let image = image
        guard controller.isActive, tier.history.isAlone, !isStopping, let name = image.tierName
        else { throw .unavailable("this node is not the cluster's only controller any more") }
        var used: Set<String> = []
        var partitions: [TierFolder: [String]] = [:]
        for key in keys {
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
            let partition = image.topics[folder.topicID]?.partition(folder.partition.rawValue)
            guard let pointer = partition?.tier else { continue }
            let log = tier.tier.log(of: folder.topicID, folder.partition, in: name)
            used.formUnion(log.references(to: keys, from: pointer))
        }
        return used
    }
}
