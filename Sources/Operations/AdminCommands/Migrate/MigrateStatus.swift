import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Syscalls

/// `strom migrate status`.
struct MigrateStatus: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show which program each node runs, and the next step.",
        discussion: """
            The step is one of wait, blocked, replace, vote, finish and done. Stop a
            node only at "replace".

            EXAMPLES
              strom migrate status
              strom migrate status --wait --timeout 1h --json
              strom migrate status --back
            """)

    @Flag(help: "Show the next step on the way back to Kafka.")
    var back = false

    @Flag(help: "Wait until the nodes have caught up; exit with code 1 if the step is blocked.")
    var wait = false

    @OptionGroup var options: MigrateOptions

    func run() throws {
        let (migration, step) = try poll()
        if options.client.json {
            try Output.print(
                .object([
                    ("cluster", .string(migration.clusterID)),
                    ("migration", .string(migration.phase.rawValue)),
                    ("nodes", .array(migration.nodes.map(\.json))), ("next", step.json),
                ]))
        } else {
            var table = Table("NODE", "ADDRESS", "ROLES", "PROGRAM", "IN-SYNC", "STATE")
            for node in migration.nodes {
                table.add(
                    "\(node.id)", node.address?.description ?? "-",
                    node.roles.joined(separator: ", "),
                    node.program?.rawValue ?? "-", "\(node.replicasInSync)/\(node.replicas)",
                    node.state.rawValue)
            }
            let head = [
                "cluster    \(migration.clusterID)", "migration  \(migration.phase.rawValue)",
            ]
            try Output.print(blocks: [head + table.lines, SuggestedCommands.completed(step.lines)])
        }
        if wait, step.action == .blocked { throw Failure.reported }
    }

    private func poll() throws -> (Migration, MigrationStep) {
        let inspector = try options.inspector()
        let time = inspector.client.wait()
        var wasBlocked = false
        while true {
            var reason: String
            do throws(ClientError) {
                let migration = try inspector.migration()
                let step = options.nextStep(of: migration, towards: back ? .kafka : .strom)
                // A starting controller fetches metadata shortly before it answers requests, so `blocked` is retried
                // once.
                let isTransient = step.action == .wait || step.action == .blocked && !wasBlocked
                guard wait, isTransient else { return (migration, step) }
                reason = step.sentence
                wasBlocked = step.action == .blocked
            } catch {
                guard wait, Self.mayBeRestart(error) else { throw error }
                reason = error.message
            }
            try time.pause(
                for: "the cluster: \(reason)",
                advice: "Stop no other node. `strom migrate status` shows each.")
        }
    }

    /// The only broker that the command was given may be the one that is being replaced.
    private static func mayBeRestart(_ error: ClientError) -> Bool {
        if case .notReachable = error { true } else { error.isRetriable }
    }
}
