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

    @Flag(help: "If the table does not exist, succeed.")
    var ifExists: Bool = false

    @OptionGroup var consent: LossConsent
    @OptionGroup var dryRun: DryRun
    @OptionGroup var registry: RegistryOption
    @OptionGroup var options: ClientOptions

    func run() throws {
        try options.announceCluster()
        try TableApi.with(topic, registry, options) { api in
            var found: JSON?
            try consent.obtain(dryRun) {
                found = try drop(by: api, isDryRun: true)
                return found.map { [Loss](reportedIn: $0) } ?? []
            }
            try dryRun.perform { found = try drop(by: api, isDryRun: false) }
            guard let answer = found else {
                return try options.json
                    ? Output.print(.object([("topic", .null)]))
                    : Output.print(["\(topic): does not exist"])
            }
            if let warning = answer["warning"]?.string, !dryRun.isOn { Notice.print(warning) }
            guard !options.json else { return try Output.print(answer) }
            let hadLake: Bool = answer["lakeTables"]?.items?.isEmpty == false
            try Output.print([
                "\(topic): \(dryRun.words("dropped"))\(hadLake ? ", with its lake table" : "")"
            ])
        }
    }

    /// Returns what goes; nil if there is no such table, and that is allowed.
    private func drop(by api: TableApi, isDryRun: Bool) throws -> JSON? {
        let query: [(String, String)] =
            [("lake", keepLake ? "keep" : "drop")] + (isDryRun ? [("dryRun", "true")] : [])
        return try ifExists
            ? api.find("DELETE", api.path("/table"), query: query)
            : api.json("DELETE", api.path("/table"), query: query)
    }
}
