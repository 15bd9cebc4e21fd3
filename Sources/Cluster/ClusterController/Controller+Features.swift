package import ClusterMetadata
import Configuration
package import Syscalls

/// A feature that is to be finalized at another level (KIP-584).
package struct FeatureUpdate: Sendable, Equatable {
    package let feature: String
    /// The new level; 0 disables the feature.
    package let level: Int16
    /// The upgrade type; nil if the request has an unknown one.
    package let direction: Direction?

    package init(_ feature: String, to level: Int16, _ direction: Direction?) {
        self.feature = feature
        self.level = level
        self.direction = direction
    }

    /// Which way the level may go, by the numbers of the protocol.
    package enum Direction: Int8, Sendable {
        case upgrade = 1
        case safeDowngrade
        case unsafeDowngrade
    }
}

extension Controller {
    /// Finalizes features at other levels: all of them, or none where one is refused (KIP-1022).
    ///
    /// The registration of a controller outlives it. So only the controllers in `members` must support a
    /// level; nil stands for all.
    ///
    /// - Returns: for each update, in order, why not, or nil.
    package func updateFeatures(
        _ updates: [FeatureUpdate], validateOnly: Bool = false, members: Set<Int32>? = nil,
        now: Timestamp
    ) throws(ClusterError) -> Decision<[ClusterError?]> {
        try decide(now: now) { draft in
            var trial = draft
            var seen: Set<String> = []
            var results: [ClusterError?] = []
            for update in updates {
                do throws(ClusterError) {
                    guard seen.insert(update.feature).inserted else {
                        throw .invalidRequest("Each feature must appear at most once.")
                    }
                    try trial.finalize(update, members)
                    results.append(nil)
                } catch {
                    results.append(error)
                }
            }
            if !validateOnly, results.allSatisfy({ $0 == nil }) { draft = trial }
            return results
        }
    }

    /// Replaces a retired level of `strom.cluster.version`, once all brokers and the controllers in `members` can.
    ///
    /// - Returns: why not yet; nil if the cluster has no such level any more.
    package func replaceRetiredLevel(members: Set<Int32>?, now: Timestamp) throws(ClusterError)
        -> String?
    {
        try decide(now: now) { draft in
            guard draft.image.awaitsUpgrade else { return nil }
            let update: FeatureUpdate = FeatureUpdate(
                SupportedFeature.clusterVersion, to: SupportedFeature.oldestClusterVersion, .upgrade
            )
            if let reason = draft.unsupported(update, members: members) { return reason }
            draft.setLevel(of: update.feature, to: update.level)
            return nil
        }.value
    }
}

extension Draft {
    /// Adds a record where the level is not what it was.
    fileprivate mutating func finalize(
        _ update: FeatureUpdate, _ members: Set<Int32>?
    ) throws(ClusterError) {
        if update.feature == SupportedFeature.migration.name, update.level == 0 {
            return try finishMigration(members)
        }
        let present = image.features[update.feature, default: 0]
        if let validationError = unsupported(update, members: members)
            ?? validationError(about: update, at: present)
        {
            throw .invalidUpdateVersion(
                "Invalid update version \(update.level) for feature \(update.feature). \(validationError)"
            )
        }
        guard update.level != present else { return }
        setLevel(of: update.feature, to: update.level)
    }

    /// Ends the migration by finalizing `strom.cluster.version`, after which Apache Kafka can no longer register.
    private mutating func finishMigration(_ members: Set<Int32>?) throws(ClusterError) {
        guard image.isMigrating else { return }
        let name = SupportedFeature.clusterVersion
        let oldest: Int16 = SupportedFeature.oldestClusterVersion
        // Some nodes may run the previous version of Strom.
        let level: Int16? = (oldest...SupportedFeature.newestClusterVersion).last {
            unableNode(for: FeatureUpdate(name, to: $0, .upgrade), members) == nil
        }
        let update: FeatureUpdate = FeatureUpdate(name, to: level ?? oldest, .upgrade)
        if let validationError = unableNode(for: update, members) {
            throw .invalidUpdateVersion(
                "The migration needs Strom on all nodes. \(validationError)")
        }
        setLevel(of: update.feature, to: update.level)
    }

    /// Returns why the change from the level `present` is not allowed; nil if it is.
    private func validationError(about update: FeatureUpdate, at present: Int16) -> String? {
        guard let direction = update.direction else {
            return "The controller does not support the given upgrade type."
        }
        if update.feature == SupportedFeature.clusterVersion, update.level > present,
            SupportedFeature.retiredClusterVersions.contains(update.level)
        {
            return "The lowest level above 0 is \(SupportedFeature.oldestClusterVersion)."
        }
        if update.level > max(present, SupportedFeature.usualLevels[update.feature] ?? .max),
            image.usesOwnRecords, image.clusterVersion < 5
        {
            return
                "Version 0.5.0 can still join this cluster, and does not know that level. Run `strom cluster upgrade` first."
        }
        guard update.level < present else {
            return update.level == present || direction == .upgrade
                ? nil : "Can't downgrade to a newer version."
        }
        guard direction != .upgrade else {
            return
                "Can't downgrade the version of this feature without setting the upgrade type to "
                + "either safe or unsafe downgrade."
        }
        if update.feature == SupportedFeature.validationVersion { return rules.needOfValidation }
        guard
            ![
                SupportedFeature.clusterVersion, SupportedFeature.lakeVersion,
                SupportedFeature.disklessVersion,
            ].contains(
                update.feature)
        else {
            return
                "The metadata has facts of this level that an older version of Strom could not "
                + "read, and a downgrade would not remove them."
        }
        guard update.feature != SupportedFeature.tierVersion || present < 2 else {
            return "The object store has manifests that an older version of Strom could not read."
        }
        guard update.feature == SupportedFeature.metadataVersion else { return nil }
        return direction == .safeDowngrade
            ? "Refusing to perform the requested downgrade because it might delete metadata information."
            : "Unsafe metadata downgrade is not supported in this version."
    }

    /// Why the cluster cannot have the level.
    func unsupported(_ update: FeatureUpdate, members: Set<Int32>? = nil) -> String? {
        guard update.level >= 0 else { return "A feature version cannot be less than 0." }
        let isOwn = update.level > 0 && update.feature.hasPrefix("strom.")
        return (isOwn ? image.migrationError(about: update.feature) : nil)
            ?? unableNode(for: update, members)
    }

    /// Which node cannot do the level: this one, or one that is registered, fenced or not.
    ///
    /// A controller of Kafka that a migration has removed stays registered for ever.
    private func unableNode(for update: FeatureUpdate, _ members: Set<Int32>?) -> String? {
        let brokers = image.brokers.values.sorted { $0.id < $1.id }
        let controllers = image.controllers.values.sorted { $0.id < $1.id }
            .filter { $0.id != configuration.nodeID && members?.contains($0.id) != false }
            .filter { !image.usesOwnRecords || !$0.features.areOfKafka }
        let nodes =
            [("Local controller \(configuration.nodeID)", SupportedFeature.ofThisBuild)]
            + brokers.map { ("Broker \($0.id)", $0.features) }
            + controllers.map { ("Controller \($0.id)", $0.features) }
        for (node, features) in nodes {
            let versions = features.versions(of: update.feature)
            if versions.contains(update.level) { continue }
            return versions.upperBound == 0
                ? "\(node) does not support this feature."
                : "\(node) only supports versions \(versions.lowerBound)-\(versions.upperBound)."
        }
        return nil
    }
}
