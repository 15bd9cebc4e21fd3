import Administration
internal import ArgumentParser
import Commands

/// `strom migrate`.
struct Migrate: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Replace the nodes of an Apache Kafka cluster one by one, or check the way back.",
        subcommands: [MigrateCheck.self, MigrateStatus.self, MigrateFinish.self])
}

/// How the commands of a migration reach brokers and controllers.
final class MigrateOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "A client's properties file for the listener of separate controllers. (default: --command-config)",
            valueName: "file"))
    var controllerConfig: FilePath?

    @OptionGroup var client: ClientOptions

    func inspector() throws -> MigrationInspector {
        let brokers = try client.client()
        let controllers = try controllerConfig.map {
            try client.client(with: ClientProperties(file: $0, given: []))
        }
        return MigrationInspector(by: brokers, controllers: controllers ?? brokers)
    }

    /// The next step, whose command has these options.
    func nextStep(of migration: Migration, towards goal: MigrationNode.Program) -> MigrationStep {
        migration.nextStep(
            towards: goal, options: client.repeated,
            ownOptions: controllerConfig.map {
                " --controller-config \($0.shellWord(orVariable: "CONTROLLER_CONFIG"))"
            } ?? "")
    }
}
