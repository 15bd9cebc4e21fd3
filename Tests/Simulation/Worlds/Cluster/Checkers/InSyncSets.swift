internal import ClusterMetadata
internal import KafkaProtocol
internal import SimulationCore

/// R9, RP4: leaders come from the in-sync set, whose members take part in the cluster.
///
/// A broker that has started anew is taken out of the sets in the batches that follow its registration.
struct InSyncSets {
    /// Where each registration, named by the broker's epoch, was first seen to take part.
    private var begins: [Int64: Offset] = [:]

    mutating func check(_ image: MetadataImage, of life: SimulatedProcess) throws(Breach) {
        for broker in image.brokers.values where !broker.isFenced {
            begins[broker.epoch] = min(begins[broker.epoch] ?? image.offset, image.offset)
        }
        for topic in image.topics.all {
            for (index, partition) in topic.allPartitions.enumerated() {
                let name = "\(topic.name)-\(index) at \(image.offset)"
                try hold(
                    "RP4", !partition.hasLeader || partition.isr.contains(partition.leader),
                    "\(name): node \(partition.leader) leads and is not in sync: \(partition.isr)")
                // The last member stays, whatever becomes of its broker.
                let fenced = partition.isr.filter { hasLeft($0, in: image) }
                try hold(
                    "R9", fenced.isEmpty || partition.isr.count == 1,
                    "\(name): \(fenced) of \(partition.isr) are fenced")
            }
        }
    }

    /// Whether a broker took part and does so no more.
    private func hasLeft(_ id: Int32, in image: MetadataImage) -> Bool {
        guard let broker = image.brokers[id] else { return true }
        return broker.isFenced && begins[broker.epoch].map { $0 < image.offset } == true
    }
}
