import Configuration
import KafkaMessages
package import Syscalls

/// The topic of the schema registry.
///
/// It is no ``InternalTopic``: clients may create, write and delete it, as a registry outside the brokers does.
package enum SchemasTopic {
    package static let name = "_schemas"

    /// What the brokers create it with.
    ///
    /// Neither a crash nor an election may lose an id that was given.
    package static let configs: [(name: String, value: String)] = [
        ("cleanup.policy", "compact"), ("strom.durability", "sync"),
        ("unclean.leader.election.enable", "false"),
    ]

    /// Returns ``configs`` under the names with which a cluster at this level stores them.
    ///
    /// `cleanup.policy` is also the topic's own, because MirrorMaker copies no default, and a copy must be compacted.
    package static func storedConfigs(at level: Int16) -> [String: String] {
        let implied = configs.map { (ImpliedValues.name(for: $0.name, at: level), $0.value) }
        return Dictionary(implied + [("cleanup.policy", "compact")]) { $1 }
    }

    /// Whether the topic has all of ``configs``, by which the brokers know the one that they have made.
    package static func isOwn(in image: MetadataImage) -> Bool {
        let overrides = image.overrides(of: .topic(name))
        return configs.allSatisfy { overrides[$0.name] == $0.value }
    }

    /// The name of ``losses(in:)`` among the facts of the cluster.
    package static let lossesKey = "strom.registry.losses"

    /// How often the topic may have lost committed records, and with them the knowledge of ids that were given.
    package static func losses(in image: MetadataImage) -> Int32 {
        image.overrides(of: .cluster)[lossesKey].flatMap { Int32($0) } ?? 0
    }

    /// The record that counts one loss more than an image has.
    package static func loss(after image: MetadataImage) -> MetadataRecord {
        .config(ConfigRecord(.cluster, name: lossesKey, value: "\(losses(in: image) &+ 1)"))
    }

    /// The record that counts the loss of what another cluster had not yet passed on.
    ///
    /// The copied topic may hold that cluster's count. This one is negative and taken from the clock, so that it differs.
    package static func failover(at now: Timestamp) -> MetadataRecord {
        let seconds: Int64 = max(1, now.rawValue / 1000 - DeclaredRestore.firstSecond)
        return .config(
            ConfigRecord(.cluster, name: lossesKey, value: "\(Int32(clamping: -seconds))"))
    }

    /// Whether a record deletes the topic, gives it a leader that may lack records, or lets its records expire.
    package static func isLoss(_ record: MetadataRecord, in image: MetadataImage) -> Bool {
        switch record {
        case .removeTopic(let removal): image.topics[removal.topicId]?.name == name
        case .partitionChange(let change):
            (change.uncleanEpoch >= 0 || change.leaderRecoveryState == PartitionImage.isRecovering)
                && image.topics[change.topicId]?.name == name
        case .config(let config):
            config.resourceName == name
                && config.resourceType == ConfigResource.Kind.topic.rawValue
                && endsCompaction(config, in: image)
        default: false
        }
    }

    private static func endsCompaction(_ config: ConfigRecord, in image: MetadataImage) -> Bool {
        var stored: [String: String] = image.storedOverrides(of: .topic(name))
        stored[config.name] = config.value
        return image.overrides(of: .topic(name))["cleanup.policy"] == "compact"
            && ImpliedValues.applied(to: stored)["cleanup.policy"] != "compact"
    }
}
