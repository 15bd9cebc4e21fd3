import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient

/// A feature and its level, as `name=level`.
struct FeatureLevel: ExpressibleByArgument, Equatable {
    let name: String
    let level: Int16

    init(name: String, level: Int16) {
        self.name = name
        self.level = level
    }

    init?(argument: String) {
        guard let pair = KeyValue(argument: argument), let level = Int16(pair.value), level >= 0
        else { return nil }
        self.init(name: pair.key, level: level)
    }
}

/// The levels that features are changed to.
struct FeatureOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "Change this feature to this level; can be repeated.", valueName: "name=level"))
    var feature: [FeatureLevel] = []

    @Option(
        help: ArgumentHelp(
            "Change all features to the levels of this release of Kafka, such as 4.0.",
            valueName: "release"),
        transform: { try KafkaRelease($0) })
    var releaseVersion: KafkaRelease?

    @OptionGroup var dryRun: DryRun

    func validate() throws {
        guard feature.isEmpty || releaseVersion == nil else {
            throw ValidationError("--feature and --release-version cannot be used together.")
        }
    }

    /// The levels that are asked for; of a release, those of the features that the brokers have.
    func levels(among features: [ClusterFeature]) -> [FeatureLevel] {
        guard let releaseVersion else { return feature }
        return features.compactMap { feature in
            releaseVersion.levels[feature.name].map { FeatureLevel(name: feature.name, level: $0) }
        }
    }
}

extension FeatureStep {
    /// The changes that lead to the wanted levels.
    static func steps(
        to wanted: [FeatureLevel], from features: [ClusterFeature]
    ) -> [FeatureStep] {
        wanted.compactMap { goal in
            let present = features.first { $0.name == goal.name }?.finalized ?? 0
            guard goal.level != present else { return nil }
            return FeatureStep(goal.name, from: present, to: goal.level)
        }
    }

    /// Prints what was changed, or would be.
    static func report(_ steps: [FeatureStep], isDryRun: Bool, asJSON: Bool) throws {
        guard !asJSON else {
            return try Output.print(
                .object([
                    ("executed", .bool(!isDryRun)), ("features", .array(steps.map(\.json))),
                ]))
        }
        guard !steps.isEmpty else {
            return try Output.print(["nothing to do: no feature changes its level"])
        }
        var table = Table("FEATURE", "FROM", "TO")
        for step in steps { table.add(step.feature, "\(step.from)", "\(step.to)") }
        try Output.print(table.lines + [isDryRun ? "can be done" : "done"])
    }

    private var json: JSON {
        .object([("feature", .string(feature)), ("from", JSON(from)), ("to", JSON(to))])
    }
}
