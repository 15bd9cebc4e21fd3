import Administration
internal import ArgumentParser
import Commands
import ServiceMessages

/// `strom lake flush`.
struct LakeFlush: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "flush",
        abstract: "Commit the newest records of topics to their lake tables now.",
        discussion: """
            The command ends when the table has every record that a read_committed consumer
            could read at its start. After --timeout the broker goes on without it.

            EXAMPLES
              strom lake flush orders
              strom lake flush orders payments --timeout 10m
            """)

    @Argument(help: "The topics.")
    var topics: [String]

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        try LakeClient(options).run(
            .flush, on: topics, printing: "up to date", dryRun, asJSON: options.json)
    }
}
