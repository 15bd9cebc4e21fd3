import Configuration
import KafkaProtocol
import LogEngine
import ObjectStorage
import Syscalls
import Telemetry

/// The active controller deletes objects that no partition refers to any more.
extension LocalBroker {
    static var tierSweepChore: Chore {
        Chore(everyMs: OrphanSweep.intervalMs) { broker, times in
            guard let tier = broker.hosting.tier else { return }
            // What another controller decided meanwhile is not known.
            guard broker.controller.isActive else { return tier.sweeps.withLock { $0 = [:] } }
            tier.run(.sweep) { [weak broker] in
                guard let broker, let name = broker.image.tierName else { return }
                for cluster in Set([name] + tier.configuration.inheritedClusters) {
                    broker.sweep(cluster, in: tier, now: times.trustedTime)
                }
            }
        }
    }

    private func sweep(_ cluster: String, in tier: BrokerTier, now: Timestamp) {
        var sweep =
            tier.sweeps.withLock { $0[cluster] }
            ?? OrphanSweep(tier.tier.store, prefix: cluster + "/")
        defer { tier.sweeps.withLock { [sweep] in $0[cluster] = sweep } }
        do throws(ObjectStoreError) {
            let count = try sweep.pass(at: now) { keys throws(ObjectStoreError) in
                try references(to: keys, of: cluster, in: tier.tier)
            }
            guard count > 0 else { return }
            notices.log.info(
                "deleted objects that no partition refers to", ["objects": "\(count)"])
        } catch {
            guard !isStopping else { return }
            notices.log.warning(
                "cannot look for objects that no partition refers to; trying again later",
                ["reason": error.reason])
        }
    }

    /// Which of the objects the partitions of the newest image refer to.
    private func references(
        to keys: [String], of cluster: String, in tier: Tier
    ) throws(ObjectStoreError) -> Set<String> {
        guard controller.isActive, !isStopping, let name = image.tierName else {
            throw .unavailable("this node is not the controller any more")
        }
        // `CLUSTER/TOPIC/PARTITION/`, as TierFolder writes it.
        let folders = Set(keys.map { $0.prefix(through: $0.lastIndex(of: "/") ?? $0.startIndex) })
        var used: Set<String> = []
        for topic in image.topics.all {
            for (index, partition) in topic.partitions.enumerated() {
                guard let pointer = partition.tier else { continue }
                let folder = TierFolder(
                    cluster: name, topicID: topic.id,
                    partition: PartitionIndex(rawValue: Int32(index)))
                guard folders.contains(folder.path(in: cluster)[...]) else { continue }
                let log = tier.log(of: topic.id, folder.partition, in: name)
                do throws(ObjectStoreError) {
                    used.formUnion(try log.manifest(pointer).segments.map(folder.key(of:)))
                    used.insert(folder.key(ofManifest: pointer.manifest))
                } catch {
                    guard error.isLoss else { throw error }
                    // Any of the partition's objects may be needed.
                    used.formUnion(keys.filter { $0.hasPrefix(folder.path(in: cluster)) })
                }
            }
        }
        return used
    }
}
