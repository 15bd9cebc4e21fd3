import Bytes
import ClusterMetadata

/// Decides whether a broker may register in the place of one of Apache Kafka, whose records it does not have.
///
/// Kafka's controller elects the last leader of a partition even if it returns empty. The followers would then
/// remove all their records.
struct KafkaSuccession {
    private let image: MetadataImage
    private let predecessor: BrokerImage

    /// Nil unless Kafka has the node's registration.
    init?(of node: Int32, in image: MetadataImage) {
        guard let broker = image.brokers[node], broker.features.areOfKafka else { return nil }
        self.image = image
        predecessor = broker
    }

    /// Whether the Kafka broker is fenced; until then it can still become the last member of an in-sync set.
    var hasEnded: Bool { predecessor.isFenced }

    /// Throws if records would be lost; none are if the broker has taken over Kafka's own `directories`.
    func check(beside directories: [Uuid]) throws(ClusterError) {
        guard !directories.contains(where: predecessor.directories.contains) else { return }
        var names: [String] = []
        for topic in image.topics.sortedNames.compactMap({ image.topics[$0] }) {
            for (index, partition) in topic.allPartitions.enumerated() where isNeeded(by: partition)
            {
                names.append("\(topic.name)-\(index)")
            }
        }
        guard !names.isEmpty else { return }
        let more = names.count > 5 ? " and \(names.count - 5) more" : ""
        throw .invalidRegistration(
            "No other broker is in sync for \(names.prefix(5).joined(separator: ", "))\(more). "
                + "Start Apache Kafka as node \(predecessor.id) again, and run `strom migrate check`"
        )
    }

    private func isNeeded(by partition: PartitionImage) -> Bool {
        partition.replicas.contains(predecessor.id)
            && partition.isr.allSatisfy { $0 == predecessor.id }
    }
}
