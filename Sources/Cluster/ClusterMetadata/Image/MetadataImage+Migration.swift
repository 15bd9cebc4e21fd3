/// A cluster of Apache Kafka whose nodes Strom replaces one by one.
///
/// No record says so, since Kafka must be able to return. A node of Strom that joins meanwhile lists
/// ``SupportedFeature/migration`` in its registration, so the fact outlasts the last node of Kafka.
extension MetadataImage {
    /// Whether Apache Kafka may take part, so that the metadata must get nothing of Strom's own.
    package var isMigrating: Bool {
        guard !usesOwnRecords else { return false }
        // A single broker that has taken over Kafka's directory does not register as a controller again.
        return brokers.values.contains { $0.features.keepMigrationOpen }
            || controllers.values.contains {
                brokers[$0.id] == nil && $0.features.keepMigrationOpen
            }
    }

    /// Why something that only Strom has cannot be used yet; nil if it can.
    package func migrationError(about subject: String) -> String? {
        guard isMigrating else { return nil }
        return "\(subject) is not available while the cluster can go back to Apache Kafka. "
            + "Run `strom migrate finish` first."
    }

    /// Why a config cannot get a value yet; nil if it can, or is deleted.
    package func migrationRefusal(of name: String, _ value: String?) -> ClusterError? {
        guard let value,
            ["strom.", "confluent."].contains(where: { name.hasPrefix($0) })
                || name.hasPrefix("errors.deadletterqueue.")
                    && features[SupportedFeature.shareVersion, default: 0] < 2
                || name == "remote.storage.enable" && value.lowercased() != "false"
        else { return nil }
        return migrationError(about: name).map { .invalidConfig($0) }
    }
}

extension SupportedFeature {
    /// ApiVersions shows it at level 1 while a migration is open, and lowering it finishes the migration.
    package static let migration = SupportedFeature(name: "strom.migration", versions: 0...1)

    /// What a node lists when it registers, and in ApiVersions.
    package static func announced(isMigrating: Bool) -> [SupportedFeature] {
        ofThisBuild + [.kraftVersion] + (isMigrating ? [.migration] : [])
    }
}

extension [SupportedFeature] {
    /// Whether they are those of Apache Kafka 3.9 or later.
    package var areOfKafka: Bool {
        contains { $0.name == SupportedFeature.kraftVersion.name }
            && !contains { $0.name.hasPrefix("strom.") }
    }

    fileprivate var keepMigrationOpen: Bool { areOfKafka || contains(.migration) }
}
