import Administration
internal import ArgumentParser
internal import Encoding
import TableFiles
import TableWriting

/// `strom table describe`.
struct TableDescribe: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "describe",
        abstract: "Show the columns, the key and the features of a table.",
        discussion: """
            With --json, it prints the whole description that the HTTP API has.

            EXAMPLES
              strom table describe orders
            """)

    @Argument(help: "The topic.")
    var topic: String

    @OptionGroup var registry: RegistryOption
    @OptionGroup var options: ClientOptions

    func run() throws {
        try TableApi.with(topic, registry, options) { api in
            let described: JSON = try api.describe()
            guard !options.json else { return try Output.print(described) }
            let list: TableColumnList = TableColumnList(described)
            var table: Table = Table("COLUMN", "TYPE", "KEY")
            for column in list.columns {
                table.add(column.name, column.typeName, list.key.contains(column.name) ? "yes" : "")
            }
            let lake: String? = (try? api.json("GET", api.path()))?["configs"]?["strom.lake"]?
                .string
            try Output.print(blocks: [table.lines, sentences(about: described, list, lake: lake)])
            for warning in described["warnings"]?.items?.compactMap(\.string) ?? [] {
                Notice.print("warning: \(warning)")
            }
        }
    }

    private func sentences(about table: JSON, _ list: TableColumnList, lake: String?) -> [String] {
        let indexed: [String] = (table["indexes"]?.items ?? []).dropFirst().compactMap {
            $0.items?.first?.string
        }
        let all: [String?] = [
            "It has \(Count.of(table["partitions"]?.items?.count ?? 0, "partition")), with about \(Count.of(Int(table["estimatedRows"]?.integer ?? 0), "record")).",
            list.key.isEmpty
                ? "It has no primary key, so each record is a row."
                : "A row replaces the earlier one that has its primary key.",
            (table["deletions"]?["offsets"]?.integer).flatMap {
                $0 == 0
                    ? nil
                    : "Consumers still get about \(Count.of(Int($0), "record")) of deleted rows."
            },
            table["retention"]?["text"]?.string.map { "It keeps its rows \($0)." },
            list.hasSchema
                ? nil
                : "It has no schema. If its values are JSON, `\(commandLine("schema infer", topic))` proposes one.",
            table["merge"]?.string.map {
                "It is a merged table: the brokers build its rows by \($0) from the changes in \(table["writeTo"]?.string ?? "its input")."
            },
            table["indexes"]?.items?.isEmpty == false
                ? "An index finds rows by \((["their key"] + indexed).joined(separator: ", ") )."
                : nil,
            table["changes"]?.boolean == true ? "Readers can get the old row of each update." : nil,
            !list.key.isEmpty && table["deletes"]?.boolean == false
                ? "Its rows cannot be deleted." : nil,
            lake.flatMap { $0.isEmpty ? nil : "It is also kept as a lake table, in \($0)." },
            table["protected"]?.boolean == true ? "It is protected against deletion." : nil,
        ]
        return all.compactMap { $0 }
    }
}
