package import ClusterMetadata
import Configuration
import KafkaMessages
import Security
package import Syscalls

extension Controller {
    /// Writes the first records of a new cluster: its first users, and the highest levels of its features.
    ///
    /// A broker alone writes them when it registers.
    package func bootstrap(now: Timestamp) throws(ClusterError) -> Decision<Void> {
        try decide(now: now) { draft in
            draft.addFirstRecords(formatted)
            draft.finalizeFirstLevels()
        }
    }
}

extension Draft {
    /// Adds the first users, and the records of `kafka-storage format`, to a cluster that has no broker yet.
    mutating func addFirstRecords(_ formatted: [MetadataRecord]) {
        guard image.brokers.isEmpty, image.features.isEmpty else { return }
        for record in formatted {
            guard case .featureLevel(let feature) = record else {
                add(record)
                continue
            }
            setLevel(of: feature.name, to: feature.featureLevel)
        }
        // Kafka's tool chooses only the levels that it knows. Without Strom's own, Kafka can still open the data.
        if !image.features.isEmpty, configuration.membership.upgradesFeatures {
            setLevel(of: SupportedFeature.clusterVersion, to: SupportedFeature.newestClusterVersion)
        }
        addFirstUsers()
    }

    /// Finalizes the levels of a new cluster, unless the cluster has levels.
    mutating func finalizeFirstLevels() {
        guard image.features.isEmpty else { return }
        for (name, level) in SupportedFeature.finalizedAtBirth {
            // The last release can open a cluster that is held back.
            let isHeldBack: Bool =
                name == SupportedFeature.clusterVersion
                && !configuration.membership.upgradesFeatures
            setLevel(of: name, to: isHeldBack ? SupportedFeature.oldestClusterVersion : level)
        }
    }

    /// Adds the users of `strom.add.scram`.
    private mutating func addFirstUsers() {
        for user in configuration.firstUsers {
            guard let number = user.mechanism.scram?.number else { continue }
            let salt = (0..<24).map { _ in UInt8.random(in: .min ... .max, using: &random) }
            add(
                .scramCredential(
                    UserScramCredentialRecord(
                        user.name, mechanism: number, user.credential(random: salt))))
        }
    }
}
