import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import Syscalls

/// `strom migrate check`.
struct MigrateCheck: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "List what prevents a move from or to Kafka, and what would be lost.",
        discussion: """
            It changes nothing. A blocker must be removed first, and makes the exit
            code 1. A warning names something that is lost, or a setting that must
            be changed.

            EXAMPLES
              strom migrate check -b kafka1:9092
              strom migrate check -b kafka1:9093 --command-config admin.properties
              strom migrate check --back -b strom1:9092
            """)

    @Flag(help: "Check a Strom cluster for a copy to Apache Kafka by MirrorMaker 2.")
    var back: Bool = false

    @Flag(help: "Exit with code 1 also if there is a warning.")
    var strict = false

    @OptionGroup var options: MigrateOptions

    func run() throws {
        if back {
            let cluster: WayBack = try WayBack(of: try options.client.client())
            return try report(
                cluster.findings, about: [("cluster", .string(cluster.clusterID))],
                next: "`strom export --for-kafka` prints the topics, ACLs and quotas for Kafka",
                ifBlocked: "copy nothing yet")
        }
        let migration = try options.inspector().migration()
        guard migration.phase != .finished || options.client.json else {
            return try Output.print([
                "nothing to check: the cluster runs Strom, and no migration is open; "
                    + "--back lists what a move to Kafka would lose"
            ])
        }
        try report(
            migration.findings(towards: .strom),
            about: [
                ("cluster", .string(migration.clusterID)),
                ("migration", .string(migration.phase.rawValue)),
            ], next: "`strom migrate status` shows the next step", ifBlocked: "replace no node yet")
    }

    private func report(
        _ findings: [MigrationFinding], about cluster: [(String, JSON)], next: String,
        ifBlocked: String
    ) throws {
        let blockers = findings.count { $0.verdict == .blocker }
        let warnings = findings.count { $0.verdict == .warning }
        if options.client.json {
            try Output.print(
                .object(
                    cluster + [
                        ("blockers", JSON(blockers)), ("warnings", JSON(warnings)),
                        ("findings", .array(findings.map(\.json))),
                    ]))
        } else {
            let counts = "\(Count.of(blockers, "blocker")), \(Count.of(warnings, "warning"))"
            let result: String = "\(counts): \(blockers == 0 ? next : ifBlocked)"
            try Output.print(SuggestedCommands.completed(findings.flatMap(\.lines) + ["", result]))
        }
        if blockers > 0 || strict && warnings > 0 { throw Failure.reported }
    }
}
