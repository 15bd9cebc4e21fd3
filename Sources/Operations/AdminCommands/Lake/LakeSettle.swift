import Administration
internal import ArgumentParser
import Commands
import ServiceMessages

/// `strom lake settle`.
struct LakeSettle: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "settle",
        abstract: "Accept a lake table as it is, after its topic has lost records.",
        discussion: """
            A table keeps the rows of records that an unclean election, a damaged log or a
            restored backup has taken from its topic, and raises an alert. So does a change
            event that it cannot apply, and a field that is in several columns. This
            command ends the alert for what `strom lake status` shows. It changes no row.

            EXAMPLES
              strom lake verify orders
              strom lake settle orders
            """)

    @Argument(help: "The topics.")
    var topics: [String]

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        try LakeClient(options).run(
            .settle, on: topics, printing: "settled", dryRun, asJSON: options.json)
    }
}
