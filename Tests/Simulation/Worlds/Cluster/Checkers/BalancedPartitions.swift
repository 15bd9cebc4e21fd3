internal import ClusterMetadata
internal import SimulationCore

/// BA1, in a cluster in which only the balancer moves the partitions of users.
struct BalancedPartitions {
    private var copies: [PartitionKey: Int] = [:]

    mutating func check(_ image: MetadataImage) throws(Breach) {
        let own = BalancerMoves(in: image)
        for topic in image.topics.all where !topic.isInternal {
            for (index, partition) in topic.allPartitions.enumerated() {
                let key = PartitionKey(topic: topic.id, partition: Int32(index))
                let count = Set(partition.staying).count
                let before = copies.updateValue(count, forKey: key) ?? count
                try hold(
                    "BA1", count == before,
                    "\(topic.name)-\(index) had \(before) replicas: \(partition)")
                try hold(
                    "BA1", partition.removing.isEmpty || own.isRunning(key, partition),
                    "the balancer has lost track of \(topic.name)-\(index): \(partition)")
            }
        }
    }
}
