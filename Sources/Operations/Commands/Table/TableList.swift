import Administration
internal import ArgumentParser
internal import Encoding
import Syscalls
import UserInput

/// `strom table list`.
struct TableList: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "list",
        abstract: "List the tables, and for how long they keep their rows.",
        discussion: """
            It shows the topics that were created as tables, that merge their rows, or that
            have a lake table. `strom topic list` shows all topics, and `strom lake status`
            also the lake tables whose topics are gone.

            EXAMPLES
              strom table list
            """)

    @OptionGroup var registry: RegistryOption
    @OptionGroup var options: ClientOptions

    func run() throws {
        try TableApi.with("", registry, options) { api in
            let all: JSON = try api.json("GET", "/sql-tables")
            guard !options.json else { return try Output.print(all) }
            var table: Table = Table("TABLE", "KIND", "PARTITIONS", "LAKE", "KEEPS ROWS")
            for each in all.items ?? [] {
                table.add(
                    each["topic"]?.string ?? "",
                    ["merged", "keyed"].first { each[$0]?.boolean == true } ?? "append",
                    each["partitions"]?.text ?? "", each["lake"]?.boolean == true ? "yes" : "",
                    each["retention"]?["text"]?.string ?? "")
            }
            try Output.print(table.lines)
        }
    }
}

extension ClientOptions {
    /// Returns the tables whose rows stop expiring at the next feature level; none if the brokers serve no HTTP API.
    package func tablesThatWillKeepRows() -> [String] {
        guard
            let connection = try? RegistrySearch(self, needsBrokers: true, needsApi: true)
                .connection(named: nil),
            let all = try? TableApi(
                topic: "", connection: connection, timeoutMs: timeout.milliseconds
            ).json("GET", "/sql-tables").items
        else { return [] }
        return all.filter { $0["keepsRowsAfterUpgrade"]?.boolean == true }.compactMap {
            $0["topic"]?.string
        }
    }
}
