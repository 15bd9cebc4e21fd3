import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Syscalls
import UserInput

/// `strom migrate finish`.
struct MigrateFinish: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "finish",
        abstract: "Close the way back to Kafka, and turn on Strom's own features.",
        discussion: """
            It cannot be undone, so it asks first. All nodes must run Strom and have
            caught up. If no migration is open, it changes nothing.

            EXAMPLES
              strom migrate finish --dry-run
              strom migrate finish
            """)

    @Flag(help: "Do not ask.")
    var yes = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: MigrateOptions

    func run() throws {
        let inspector = try options.inspector()
        let migration = try inspector.migration()
        guard migration.phase != .finished else {
            return try report("nothing to do: no migration is open", .finished, isExecuted: false)
        }
        try checkNodes(of: migration)
        try inspector.finish(onlyValidating: true)
        Notice.print(
            "this closes the way back: Apache Kafka can never join cluster \(migration.clusterID) again"
        )
        guard !dryRun.isOn else { return try report("can be done", .open, isExecuted: false) }
        if !yes {
            Notice.print("type yes to continue:")
            try Confirmation.read()
            try checkNodes(of: inspector.migration())
        }
        try inspector.finish(onlyValidating: false)
        let time = Wait(limitMs: options.client.timeout.milliseconds) { Notice.print($0) }
        while try inspector.migration().phase != .finished {
            try time.pause(for: "all nodes to learn of it", advice: "Run the command again.")
        }
        try report("finished: Kafka's data directories can be deleted", .finished, isExecuted: true)
    }

    private func checkNodes(of migration: Migration) throws(Failure) {
        let kafka = migration.nodes.filter { $0.program == .kafka }.map { "node \($0.id)" }
        guard kafka.isEmpty else {
            throw Failure(
                "Kafka still runs on \(kafka.joined(separator: ", "))",
                advice: "`strom migrate status` shows the next step.")
        }
        let step = options.nextStep(of: migration, towards: .strom)
        guard step.action != .blocked else { throw Failure(step.sentence, advice: step.advice) }
        guard step.action == .finish || step.action == .done else {
            throw Failure(
                "the migration cannot be finished: \(step.sentence)",
                advice:
                    "`strom migrate status` shows the next step. `strom cluster status` says how to remove a node that is gone."
            )
        }
    }

    private func report(_ line: String, _ phase: Migration.Phase, isExecuted: Bool) throws {
        try options.client.json
            ? Output.print(
                .object([("executed", .bool(isExecuted)), ("migration", .string(phase.rawValue))]))
            : Output.print([line])
    }
}
