import ClusterMetadata
import Configuration
import LogEngine

/// A restored topic keeps its records as long as the lost cluster did, whatever the new brokers' settings say.
extension StoredCluster {
    /// Whether the metadata backup says what the brokers' settings were; older builds did not write that.
    package var knowsRetention: Bool { !retention.isEmpty }

    /// Returns the overrides that each topic needs to keep its old retention.
    ///
    /// They suffice whether the new broker starts with the settings `given` or with none. If the old settings are not
    /// known and nothing else sets `retention.ms`, tiered records do not expire.
    package func keptRetention(beside given: [String: String]) -> [String: [String: String]] {
        let cluster = image.overrides(of: .allBrokers)
        let plain = RetentionDefaults(BrokerLayers(cluster: cluster)).values
        let new = RetentionDefaults(BrokerLayers(cluster: cluster, given: given)).values
        let hasAge = ["ms", "minutes", "hours"].contains {
            cluster["log.retention.\($0)"] != nil || given["log.retention.\($0)"] != nil
        }
        let tiered = Set(partitions.filter { !$0.stored.isEmpty }.map(\.name.topic))
        var kept: [String: [String: String]] = [:]
        for topic in image.topics.all where !topic.isInternal {
            let unknown = tiered.contains(topic.name) && !hasAge ? ["retention.ms": "-1"] : [:]
            let own = image.overrides(of: .topic(topic.name))
            let values = (defaults(of: topic)?.values ?? unknown).filter { name, value in
                own[name] == nil && (value != plain[name] || value != new[name])
            }
            if !values.isEmpty { kept[topic.name] = values }
        }
        return kept
    }

    /// Returns the merged defaults of the brokers that had the topic, or of all brokers if none of those wrote a page.
    private func defaults(of topic: TopicImage) -> RetentionDefaults? {
        let nodes = Set(topic.allPartitions.flatMap(\.replicas))
        let own = retention.filter { nodes.contains($0.node) }
        let all = (own.isEmpty ? retention : own).map(\.defaults)
        return all.first.map { all.reduce($0) { $0.merged(with: $1) } }
    }
}
