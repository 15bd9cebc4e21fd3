import Administration
internal import ArgumentParser
internal import Encoding
import Syscalls
import TableFiles

/// `strom table read`.
struct TableRead: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "read",
        abstract: "Print the current rows of a table.",
        discussion: """
            A keyed topic has the last row of each key, and any other topic a row for each
            committed record. A terminal gets aligned columns, and a pipe or a file CSV.
            With --json, each row is an object on a line. `strom table load` reads both.

            In CSV, a text that a spreadsheet would run as a formula gets an apostrophe
            before it, unless you add --exact. Bytes are Base64, and a Variant is JSON.

            EXAMPLES
              strom table read orders --where 'price > 3' --limit 10
              strom table read orders --columns item,price --csv > orders.csv
            """)

    @Argument(help: "The topic.")
    var topic: String

    @Option(
        help: ArgumentHelp(
            "Print only these columns, with commas between them.", valueName: "names"))
    var columns: String?

    @Option(
        name: .customLong("where"),
        help: ArgumentHelp(
            "Print only the rows that meet this condition in SQL.", valueName: "condition"))
    var condition: String?

    @Option(help: ArgumentHelp("Print at most so many rows.", valueName: "count"))
    var limit: UInt32?

    @Flag(help: "Print CSV, also on a terminal.")
    var csv: Bool = false

    @Flag(
        help: "Print CSV without apostrophes before formulas, for programs other than spreadsheets."
    )
    var exact: Bool = false

    @Flag(help: "Print aligned columns, also into a pipe or a file.")
    var aligned: Bool = false

    @Flag(help: "Leave out the records that cannot be decoded, instead of failing.")
    var skipBadRecords: Bool = false

    @OptionGroup var registry: RegistryOption
    @OptionGroup var options: ClientOptions

    /// The condition if it may not fit into a URL, where a byte can take three.
    private var longCondition: String? { condition.flatMap { $0.utf8.count > 4096 ? $0 : nil } }

    func validate() throws {
        guard [csv || exact, aligned, options.json].count(where: { $0 }) <= 1 else {
            throw ValidationError("Only one of --csv or --exact, --aligned and --json can be used.")
        }
    }

    func run() throws {
        try TableApi.with(topic, registry, options) { api in
            let table: JSON = try api.describe()
            let list: TableColumnList = TableColumnList(table)
            var printer: RowPrinter = RowPrinter(
                options.json
                    ? .json
                    : exact ? .exactCSV : aligned || Output.isTerminal && !csv ? .aligned : .csv,
                list.columns)
            var warnings: [String] = table["warnings"]?.items?.compactMap(\.string) ?? []
            let masked: [String] = (table["columns"]?.items ?? []).filter {
                $0["masked"]?.boolean == true && $0["part"]?.string != nil
            }.compactMap { $0["name"]?.string }
            if columns == nil, !masked.isEmpty {
                warnings.append(
                    "masked columns are left out, so loading these rows would clear them: \(masked.joined(separator: ", "))"
                )
            }
            let body: [UInt8]? = longCondition.map {
                Array(JSON.object([("filter", .string($0))]).text.utf8)
            }
            var skipped: Int64 = 0
            for partition in table["partitions"]?.items ?? [] {
                var position: [(String, String)] = [("from", partition["startOffset"]?.text ?? "0")]
                if let version = partition["logVersion"]?.string {
                    position.append(("logVersion", version))
                }
                while printer.isEmpty || printer.rowCount < limit.map(Int.init) ?? .max {
                    let page: JSON = try printer.add(
                        page: api.bytes(
                            body == nil ? "GET" : "POST",
                            api.path("/partitions/\(partition["partition"]?.text ?? "")/rows"),
                            query: query(for: partition, of: table, after: printer.rowCount)
                                + position, body: body))
                    warnings += (page["warnings"]?.items?.compactMap(\.string) ?? []).filter {
                        !warnings.contains($0)
                    }
                    skipped += page["skipped"]?.integer ?? 0
                    guard let next = page["next"]?.integer,
                        next < partition["endOffset"]?.integer ?? 0
                    else { break }
                    position = [
                        ("from", "\(next)"), ("logVersion", page["logVersion"]?.string ?? ""),
                    ]
                }
            }
            try printer.finish()
            if printer.guardedCount > 0 {
                Notice.print(
                    "an apostrophe keeps spreadsheets from running \(Count.of(printer.guardedCount, "cell")) as a formula; "
                        + "--exact prints the values as they are")
            }
            if skipped > 0 {
                warnings.append("\(Count.of(Int(skipped), "record")) could not be decoded")
            }
            for warning in warnings { Notice.print("warning: \(warning)") }
            if !list.hasSchema, printer.rowCount > 0 {
                Notice.print(
                    "the topic has no schema; if its values are JSON, `\(commandLine("schema infer", topic))` gives them columns"
                )
            }
        }
    }

    private func query(for partition: JSON, of table: JSON, after count: Int) -> [(String, String)]
    {
        let end: String? = partition["endOffset"]?.text
        let all: [(String, String?)] = [
            ("format", "json"), ("topicId", table["topicId"]?.string), ("to", end),
            ("maxWaitMs", "500"), ("revision", table["deletions"]?["revision"]?.text),
            ("snapshotOffset", table["key"]?.items?.isEmpty == false ? end : nil),
            // An older broker neither describes Variants, nor takes the parameter.
            ("variants", table["columns"]?.items?.first?["variant"] == nil ? nil : "json"),
            ("columns", columns), ("filter", longCondition == nil ? condition : nil),
            ("badRecords", skipBadRecords ? "skip" : nil),
            ("limit", limit.map { "\(Int($0) - count)" }),
        ]
        return all.compactMap { name, value in value.map { (name, $0) } }
    }
}
