import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient

/// `strom cluster features`.
struct ClusterFeatures: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "features",
        abstract: "Show the levels of the cluster's features.",
        discussion: """
            LEVEL is in force; MIN and MAX are the levels that the brokers support.
            `strom cluster upgrade` and `strom cluster downgrade` change the levels.

            EXAMPLES
              strom cluster features
              strom cluster features --json
            """)

    @OptionGroup var options: ClientOptions

    func run() throws {
        let features = try options.client().features()
        guard !options.json else { return try Output.print(.array(features.map(\.json))) }
        guard !KafkaOutput.isWanted else {
            return try KafkaOutput.print(rows: features.map(KafkaOutput.row(of:)))
        }
        var table = Table("FEATURE", "LEVEL", "MIN", "MAX", "RELEASE")
        for feature in features {
            table.add(
                feature.name, "\(feature.finalized)", "\(feature.lowest)", "\(feature.highest)",
                KafkaRelease.name(of: feature.name, level: feature.finalized) ?? "-")
        }
        try Output.print(table.lines)
    }
}
