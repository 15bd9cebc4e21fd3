internal import ArgumentParser
import ClusterMetadata
import Commands
import KafkaClient
import Syscalls

/// `strom cluster downgrade`: lowers feature levels, like `kafka-features.sh downgrade`.
///
/// The command never raises a level. It also refuses to lower the migration feature: that ends the possibility of a
/// rollback to Apache Kafka, and is left to `strom migrate finish`.
struct ClusterDowngrade: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "downgrade",
        abstract: "Lower the levels of the cluster's features.",
        discussion: """
            All levels are changed, or none. A level that would lose metadata is rejected
            unless --unsafe is used.

            EXAMPLES
              strom cluster downgrade --feature share.version=0 --dry-run
              strom cluster downgrade --feature transaction.version=0
            """)

    @OptionGroup var levels: FeatureOptions

    @Flag(help: "Lower the levels even if metadata is lost.")
    var unsafe = false

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard !levels.feature.isEmpty || levels.releaseVersion != nil else {
            throw ValidationError("Use --feature or --release-version to say what to lower.")
        }
    }

    func run() throws {
        let client = try options.client()
        let features = try client.features()
        let changes = FeatureStep.steps(to: levels.levels(among: features), from: features)
        // With --feature, a higher level is a mistake. With only --release-version, such features are skipped.
        if !levels.feature.isEmpty, let step = changes.first(where: { $0.to > $0.from }) {
            throw Failure(
                "\(step.feature) is at level \(step.from), which is lower than \(step.to)",
                advice: "`strom cluster upgrade` raises levels.")
        }
        let steps = changes.filter { $0.to < $0.from }
        guard !steps.contains(where: { $0.feature == SupportedFeature.migration.name }) else {
            throw Failure(
                "lowering \(SupportedFeature.migration.name) would close the way back to Apache Kafka",
                advice:
                    "`strom migrate finish` does that. `strom migrate status --back` shows the way back."
            )
        }
        if !steps.isEmpty {
            try client.update(steps, unsafe: unsafe, onlyValidating: levels.dryRun.isOn)
        }
        try FeatureStep.report(steps, isDryRun: levels.dryRun.isOn, asJSON: options.json)
    }
}
