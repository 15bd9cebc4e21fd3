import ClusterMetadata
import KafkaMessages

/// Replicas that cannot store records (``DiskReport``).
extension Draft {
    /// Removes a broker's unwritable replicas from in-sync sets and from leadership, if another member can take over.
    ///
    /// That member must have reported that it can store records. Disks that fill or stall together therefore change
    /// nothing, and the last member of a set stays.
    ///
    /// - Returns: whether changes remain that did not fit into this draft.
    mutating func withdrawUnwritable(of id: Int32) -> Bool {
        guard let broker = image.brokers[id], let report = disks[broker] else { return false }
        let elections = elections(without: id)
        for topic in topics(troubledBy: report) {
            let election = elections(topic)
            for (index, partition) in topic.allPartitions.enumerated()
            where partition.isr.contains(id) {
                let key = PartitionKey(topic: topic.id, partition: Int32(index))
                guard report.cannotStore(key, partition, on: broker) else { continue }
                let able = partition.isr.filter { canTakeOver(key, partition, on: $0) }
                guard !able.isEmpty else { continue }
                var election = election
                // Another broker that already leads may stay leader with a slow disk, but is not newly elected.
                election.canLead = { able.contains($0) || $0 == partition.leader && $0 != id }
                let next = election.result(without: id, in: partition)
                guard
                    let record = PartitionChangeRecord(
                        from: partition, to: next, of: key.partition, topic: topic.id)
                else { continue }
                guard room > 0 else { return true }
                add(.partitionChange(record))
            }
        }
        return false
    }

    /// Whether a replica would join an in-sync set from a directory that cannot store records.
    func isUnwritable(joining id: Int32, _ partition: PartitionImage) -> Bool {
        guard !partition.isr.contains(id), let broker = image.brokers[id] else { return false }
        return disks[broker]?.isUnwritable(partition, on: broker) == true
    }

    /// The brokers none of whose directories can store records.
    var unwritableBrokers: Set<Int32> {
        let unwritable = image.brokers.values.filter { broker in
            guard let directories = disks[broker]?.unwritable, !directories.isEmpty else {
                return false
            }
            return directories.isSuperset(of: broker.directories)
        }
        return Set(unwritable.map(\.id))
    }

    private func topics(troubledBy report: DiskReport) -> [TopicImage] {
        guard report.unwritable.isEmpty else { return image.topics.all.sorted { $0.id < $1.id } }
        return Set(report.failedReplicas.map(\.topic)).sorted().compactMap { image.topics[$0] }
    }

    private func canTakeOver(_ key: PartitionKey, _ partition: PartitionImage, on id: Int32) -> Bool
    {
        guard let broker = image.brokers[id], broker.isUsable,
            image.hasDirectory(of: partition, on: id)
        else { return false }
        return disks[broker]?.canTakeOver(key, partition, on: broker) == true
    }
}
