import Administration
internal import ArgumentParser
internal import Encoding
import Scheduling
import SchemaClient
import SchemaFormats
import Syscalls
import TableFiles
import TableWriting

/// `strom table load`.
struct TableLoad: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "load",
        abstract:
            "Write the rows of a CSV or JSON file to a table, which is created if it is missing.",
        discussion: """
            The file can be CSV, TSV, a JSON array or JSON Lines, also compressed by gzip.
            The command checks all rows first, and chooses types that lose no digit.
            Readers of committed records see all rows of the file, or none. With a primary
            key, a row replaces an earlier one that has its key. In a table that Strom has
            created, the columns that the file lacks keep their values.

            EXAMPLES
              strom table load orders orders.csv --primary-key id
              strom table load orders orders.csv --dry-run --type 'price=decimal(9,2)'
              curl -s https://example.org/clicks.json.gz | strom table load clicks -
            """)

    @Argument(help: "The topic.")
    var topic: String

    @Argument(help: "The file, or - for standard input.")
    var file: FilePath

    @Option(
        help: ArgumentHelp(
            "The primary key of a new table, with commas between several columns.",
            valueName: "columns"))
    var primaryKey: String?

    @Option(
        help: ArgumentHelp(
            "The type of a column of a new table; can be repeated.", valueName: "column=type"))
    var type: [KeyValue] = []

    @Flag(help: "Only check the file, and print its columns.")
    var dryRun: Bool = false

    @Option(help: "How a new table stores its rows.")
    var format: SchemaGenerator = .avro

    @Option(help: "The number of partitions of a new topic. (default: the broker's)")
    var partitions: Int32?

    @Option(
        help: ArgumentHelp("A setting of a new topic; can be repeated.", valueName: "key=value"))
    var config: [KeyValue] = []

    @Flag(help: "Write without a transaction, so that a load that fails leaves its first rows.")
    var noTransaction: Bool = false

    @Flag(help: "Let a merged table that has rows add the file's values to its sums.")
    var addToSums: Bool = false

    @OptionGroup(title: "Reading the file") var reading: FileReadingOptions
    @OptionGroup var registry: RegistryOption
    @OptionGroup var options: ClientOptions

    private var fileOptions: FileOptions {
        var own: FileOptions = reading.options
        own.key = primaryKey.map { CSV.fields(of: $0, separator: ",") } ?? []
        own.types = type.map { ($0.key, $0.value) }
        own.storesJSON = format != .avro
        return own
    }

    func run() throws {
        let source: TableFile = try reading.open(file)
        try TableApi.with(topic, registry, options) { api in
            let table: TableColumnList?
            do {
                let description: JSON = try api.describe()
                if !addToSums { try checkSums(of: description) }
                table = TableColumnList(description)
            } catch let refusal as TableApi.Refusal where refusal.status == 404 {
                table = nil
            }
            var progress: LoadProgress = LoadProgress()
            defer { progress.clear() }
            let load: FileLoad = try FileLoad(source.open, fileOptions, into: table) { count in
                if count.isMultiple(of: 1000) { progress.show("checked \(count) rows") }
            }
            progress.clear()
            for note in load.notes { Notice.print(note) }
            if !load.isNew, partitions != nil || !config.isEmpty {
                Notice.print(
                    "warning: the table exists, so --partitions and --config have no effect")
            }
            if !options.json, load.isNew || dryRun { try Output.print(lines(of: load)) }
            if !dryRun { try write(load, to: api, hasTopic: table != nil, &progress) }
            progress.clear()
            try report(load)
        }
    }

    /// A file that was exported from the table, or loaded before, would double its sums.
    private func checkSums(of table: JSON) throws {
        let sums: [String] = table["sums"]?.items?.compactMap(\.string) ?? []
        guard !sums.isEmpty,
            table["partitions"]?.items?.contains(where: { $0["endOffset"]?.integer != 0 }) == true
        else { return }
        throw Failure(
            "\(topic) has rows, and would add the file's values to its sums of \(sums.joined(separator: ", "))",
            advice: "If the sums do not include these values yet, give --add-to-sums.")
    }

    private func lines(of load: FileLoad) -> [String] {
        let isRenamed: Bool = load.columns.map(\.name) != load.names
        var table: Table = Table(["COLUMN", "TYPE", "KEY"] + (isRenamed ? ["IN THE FILE"] : []))
        for (column, name) in zip(load.columns, load.names) {
            table.add(
                [column.name, column.typeName, load.key.contains(column.name) ? "yes" : ""]
                    + (isRenamed ? [name] : []))
        }
        return table.lines
    }

    private func write(
        _ load: FileLoad, to api: TableApi, hasTopic: Bool, _ progress: inout LoadProgress
    ) throws {
        // An open transaction would hold up the topic's readers until its timeout.
        let signals: Signals = try Signals()
        var rows: RowImport = try RowImport(
            of: load.rowCount, setting: load.partialColumns, to: api, inTransaction: !noTransaction)
        if load.isNew { try create(load, by: api) }
        do {
            try load.forEachRow { row, line in
                let before: Int = rows.writtenCount
                try rows.add(row, line: line)
                guard rows.writtenCount > before else { return }
                guard try signals.wait(milliseconds: 0) == nil else {
                    throw Failure("the load was interrupted")
                }
                progress.show("loaded \(rows.writtenCount) of \(load.rowCount) rows")
            }
            try rows.flush()
        } catch {
            rows.abort()
            progress.clear()
            if noTransaction {
                Notice.print(
                    "at least \(Count.of(rows.writtenCount, "row")) of the file are written")
            } else if load.isNew {
                removeTable(by: api, withTopic: !hasTopic)
            }
            throw error
        }
        try rows.commit()
    }

    private func create(_ load: FileLoad, by api: TableApi) throws {
        var members: [(String, JSON)] = [
            ("columns", .array(load.columns.map(\.declaration))),
            ("key", .array(load.key.map(JSON.string))),
            ("format", .string(format.rawValue)), ("adopt", .bool(true)),
        ]
        if let partitions { members.append(("partitions", JSON(partitions))) }
        if !config.isEmpty {
            members.append(("configs", .object(config.map { ($0.key, .string($0.value)) })))
        }
        let answer: JSON = try api.json("PUT", api.path("/table"), body: .object(members))
        if let warning = answer["warning"]?.string { Notice.print("warning: \(warning)") }
    }

    /// Undoes ``create(_:by:)`` as far as the user may, so that the next try can choose its columns again.
    private func removeTable(by api: TableApi, withTopic: Bool) {
        guard withTopic, (try? api.json("DELETE", api.path())) != nil else { return }
        for part in RecordPart.allCases {
            try? RegistryClient(api.connection).delete(
                part.subject(of: topic), only: nil, permanent: false)
        }
    }

    private func report(_ load: FileLoad) throws {
        guard options.json else {
            let created: String = load.isNew && !dryRun ? "created, " : ""
            return try Output.print([
                "\(topic): \(created)\(Count.of(load.rowCount, "row")) \(dryRun ? "would be loaded" : "loaded")"
            ])
        }
        try Output.print(
            .object([
                ("topic", .string(topic)), ("created", .bool(load.isNew && !dryRun)),
                ("rows", JSON(load.rowCount)),
                ("columns", .array(load.columns.map(\.declaration))),
                ("key", .array(load.key.map(JSON.string))),
            ]))
    }
}

extension SchemaGenerator: ExpressibleByArgument {}
