import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import Syscalls

/// `strom migrate check`.
struct MigrateCheck: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "List what prevents the move of a Kafka cluster, and what would be lost.",
        discussion: """
            It changes nothing. A blocker must be removed first, and makes the exit
            code 1. A warning names something that is lost, or a setting that Strom
            needs changed.

            EXAMPLES
              strom migrate check -b kafka1:9092
              strom migrate check -b kafka1:9093 --command-config admin.properties
            """)

    @Flag(help: "Exit with code 1 also if there is a warning.")
    var strict = false

    @OptionGroup var options: MigrateOptions

    func run() throws {
        let migration = try options.inspector().migration()
        let findings = migration.findings(towards: .strom)
        let blockers = findings.count { $0.verdict == .blocker }
        let warnings = findings.count { $0.verdict == .warning }
        if options.client.json {
            try Output.print(
                .object([
                    ("cluster", .string(migration.clusterID)),
                    ("migration", .string(migration.phase.rawValue)),
                    ("blockers", JSON(blockers)), ("warnings", JSON(warnings)),
                    ("findings", .array(findings.map(\.json))),
                ]))
        } else if migration.phase == .finished {
            try Output.print(["nothing to check: the cluster runs Strom, and no migration is open"])
        } else {
            let result =
                blockers == 0 ? "`strom migrate status` shows the next step" : "replace no node yet"
            let counts = "\(Count.of(blockers, "blocker")), \(Count.of(warnings, "warning"))"
            let lines = findings.flatMap(\.lines) + ["", "\(counts): \(result)"]
            try Output.print(SuggestedCommands.completed(lines))
        }
        if blockers > 0 || strict && warnings > 0 { throw Failure.reported }
    }
}
