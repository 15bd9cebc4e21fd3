import Administration
internal import ArgumentParser
internal import Encoding
import Syscalls

/// `strom table drop`.
struct TableDrop: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "drop",
        abstract: "Delete a table with its topic, its schemas and its lake table.",
        discussion: """
            This cannot be undone. The schemas are deleted softly, so their IDs stay valid.
            If the command fails, run it again.

            EXAMPLES
              strom table drop orders
              strom table drop orders --keep-lake --yes
            """)

    @Argument(help: "The topic.")
    var topic: String

    @Flag(help: "Keep the lake table with its rows.")
    var keepLake: Bool = false

    @Flag(help: "Do not ask on a terminal.")
    var yes: Bool = false

    @OptionGroup var registry: RegistryOption
    @OptionGroup var options: ClientOptions

    func run() throws {
        try options.announceCluster()
        try TableApi.with(topic, registry, options) { api in
            if !yes, StandardStream.input.isTerminal {
                Notice.print(
                    "type yes to delete \(topic) with all its rows\(keepLake ? "" : ", and any lake table of it")"
                )
                try Confirmation.read()
            }
            let answer: JSON = try api.json(
                "DELETE", api.path("/table"), query: [("lake", keepLake ? "keep" : "drop")])
            if let warning = answer["warning"]?.string { Notice.print(warning) }
            guard !options.json else { return try Output.print(answer) }
            let hadLake: Bool = answer["lakeTables"]?.items?.isEmpty == false
            try Output.print(["\(topic): dropped\(hadLake ? ", with its lake table" : "")"])
        }
    }
}
