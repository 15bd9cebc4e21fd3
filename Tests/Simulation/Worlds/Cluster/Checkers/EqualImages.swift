internal import ClusterMetadata
internal import KafkaProtocol
internal import SimulationCore

/// All nodes have the same image at the same offset, with or without a snapshot.
struct EqualImages {
    private var digests: [Offset: [String]] = [:]

    mutating func check(_ image: MetadataImage, of life: SimulatedProcess) throws(Breach) {
        let digest = image.digest
        if let other = digests[image.offset], other != digest {
            throw Breach(
                "RP1",
                "node \(life.node + 1) has another image at \(image.offset): \(digest), not \(other)"
            )
        }
        digests[image.offset] = digest
    }
}

extension MetadataImage {
    /// What it says of brokers and topics.
    fileprivate var digest: [String] {
        ["epoch \(epoch.rawValue)", "\(features.sorted { $0.key < $1.key })"]
            + brokers.values.sorted { $0.id < $1.id }.map { broker in
                "broker \(broker.id) \(broker.epoch) \(broker.isFenced)"
            }
            + topics.sortedNames.compactMap { topics[$0] }.map { topic in
                "\(topic.name) \(topic.id) "
                    + topic.allPartitions.map { "\($0.leader) \($0.leaderEpoch.rawValue)" }.joined()
            }
    }
}
