import Administration
internal import ArgumentParser
import ClusterMetadata
import Commands
import KafkaClient
import Syscalls

/// `strom cluster upgrade`.
struct ClusterUpgrade: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "upgrade",
        abstract: "Raise the levels of the cluster's features, so that clients can use them.",
        discussion: """
            Run it when all brokers run the new version. Without options it raises each
            feature to the level of a new cluster. The levels of Kafka 4.4 need
            --release-version 4.4. All levels are changed, or none.

            A single broker raises new features when it starts,
            unless strom.feature.upgrade.enable is false. strom.cluster.version
            cannot be lowered again, and older versions of Strom cannot join a cluster
            with its new level.

            EXAMPLES
              strom cluster upgrade --dry-run
              strom cluster upgrade
              strom cluster upgrade --release-version 4.1
              strom cluster upgrade --feature group.version=1 --json
            """)

    @OptionGroup var levels: FeatureOptions

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        let features = try client.features()
        guard !features.showOpenMigration else {
            throw Failure(
                "a migration is open, and higher levels can close the way back to Apache Kafka",
                advice: "Run `strom migrate finish` first.")
        }
        let steps = Self.steps(levels, from: features)
        if !steps.isEmpty { try client.update(steps, onlyValidating: levels.dryRun.isOn) }
        try FeatureStep.report(steps, isDryRun: levels.dryRun.isOn, asJSON: options.json)
    }

    /// What changes: --feature may also lower a level, the others only raise them.
    static func steps(_ options: FeatureOptions, from features: [ClusterFeature]) -> [FeatureStep] {
        guard options.feature.isEmpty else {
            return FeatureStep.steps(to: options.feature, from: features)
        }
        let usual: [FeatureLevel] = features.compactMap { feature in
            feature.upgrade.map { FeatureLevel(name: feature.name, level: $0) }
        }
        let wanted = options.releaseVersion == nil ? usual : options.levels(among: features)
        return FeatureStep.steps(to: wanted, from: features).filter { $0.to > $0.from }
    }
}
