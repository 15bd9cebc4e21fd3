internal import ArgumentParser

/// `strom table`.
struct TableCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "table",
        abstract: "Load a file into a table, read or delete its rows, and list or drop tables.",
        discussion: """
            Every topic is also a SQL table. These commands use the HTTP API of its brokers,
            which `strom serve --http auto` starts. They find it through the brokers, or at
            the address of --registry or the profile, and log in as `strom schema` does.
            """,
        subcommands: [
            TableLoad.self, TableRead.self, TableList.self, TableDescribe.self, TableDelete.self,
            TableTruncate.self, TableDrop.self,
        ])
}
