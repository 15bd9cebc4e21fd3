import Administration
internal import ArgumentParser
import Configuration
internal import Encoding
import Scheduling
import Spooling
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

            With --replace, the table gets the file's columns and only its rows. Its key,
            partitions and settings stay unless you name others. If that fails, the old
            rows or the new ones still exist, and the same command finishes it.

            With --replace-where, the file's rows take the place of those that meet the
            condition, in one moment. The table must have no primary key, and a row of the
            file that does not meet the condition is refused.

            EXAMPLES
              strom table load orders orders.csv --primary-key id
              strom table load orders orders.csv --replace
              strom table load orders day.csv --replace-where "day = '2026-12-01'"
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

    @OptionGroup var dryRun: DryRun

    @Flag(help: "Replace the table's columns and rows by those of the file.")
    var replace: Bool = false

    @Option(
        help: ArgumentHelp(
            "Replace the rows that meet this condition in SQL.", valueName: "condition"))
    var replaceWhere: String?

    @Flag(help: "Add the columns that the table lacks, and widen those that are too narrow.")
    var widen: Bool = false

    @Option(help: "How a new table stores its rows. (default: avro)")
    var format: SchemaGenerator?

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

    func validate() throws {
        guard let replaceWhere else { return }
        guard !replaceWhere.allSatisfy(\.isWhitespace) else {
            throw ValidationError("--replace-where needs a condition; --replace replaces all rows.")
        }
        guard !replace, !noTransaction, primaryKey == nil else {
            throw ValidationError(
                "--replace-where cannot be used with --replace, --no-transaction or --primary-key.")
        }
    }

    /// `kept` is what stays of a table that is replaced.
    private func fileOptions(keeping kept: JSON?) -> FileOptions {
        var own: FileOptions = reading.options
        own.key =
            primaryKey.map { $0.isEmpty ? [] : CSV.fields(of: $0, separator: ",") }
            ?? kept?["key"]?.items?.compactMap(\.string) ?? []
        own.types = type.map { ($0.key, $0.value) }
        own.format =
            format ?? kept?["format"]?.string.flatMap(SchemaGenerator.init(rawValue:)) ?? .avro
        own.merges =
            config.contains { $0.key == TopicSettings.mergeName }
            || kept?["merged"]?.boolean == true
                && own.key == kept?["key"]?.items?.compactMap(\.string)
        own.widens = widen
        return own
    }

    func run() throws {
        let source: TableFile = try reading.open(file)
        try TableApi.with(topic, registry, options) { api in
            let kept: JSON? = try replace ? api.find("GET", api.path("/replacement")) : nil
            let table: JSON? = try kept == nil ? api.find("GET", api.path("/table")) : nil
            guard !replace || table == nil else {
                throw Failure(
                    "\(topic) was created just now, or the broker is too old to replace it",
                    advice: "Repeat the command, once all brokers are upgraded.")
            }
            if let table, !addToSums { try checkSums(of: table) }
            var progress: LoadProgress = LoadProgress()
            defer { progress.clear() }
            let wanted: FileOptions = fileOptions(keeping: kept)
            let load: FileLoad
            do {
                load = try FileLoad(
                    source.open, wanted, into: table.map(TableColumnList.init), spool: .temporary()
                ) {
                    if $0.isMultiple(of: 1000) { progress.show("checked \($0) rows") }
                }
            } catch let error as SpoolError {
                throw Failure("\(error)", advice: "Name a folder with room in TMPDIR.")
            } catch let failure as Failure
                where primaryKey == nil
                && wanted.key.contains(where: { failure.sentence.hasSuffix("no column \($0)") })
            {
                throw Failure(
                    failure,
                    leaving:
                        "The primary key stays unless you name another, or none with --primary-key ''."
                )
            }
            progress.clear()
            for note in load.notes { Notice.print(note) }
            if !load.isNew, partitions != nil || !config.isEmpty {
                Notice.print(
                    "warning: the table exists, so --partitions and --config have no effect")
            }
            if !options.json, load.isNew || dryRun.isOn { try Output.print(lines(of: load)) }
            // A refusal comes before the first row is written, and the broker remembers its search.
            var deletedCount: Int64? = try replaceWhere.flatMap {
                try load.isNew ? 0 : api.delete(where: $0, isDryRun: true)["deleted"]?.integer
            }
            if !dryRun.isOn {
                deletedCount =
                    try write(load, to: api, table, replaces: kept != nil, &progress)
                    ?? deletedCount
            } else {
                try check(load, by: api, replaces: kept != nil)
            }
            progress.clear()
            let retention: JSON? = (load.isNew && !dryRun.isOn ? try? api.describe() : table)?[
                "retention"]
            try report(load, retention, replaces: kept != nil, deleted: deletedCount)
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

    /// `table` is the description of the topic that gets the rows, if that exists already.
    ///
    /// - Returns: how many rows --replace-where has deleted, if that is known.
    private func write(
        _ load: FileLoad, to api: TableApi, _ table: JSON?, replaces: Bool,
        _ progress: inout LoadProgress
    ) throws -> Int64? {
        // An open transaction would hold up the topic's readers until its timeout.
        let signals: Signals = try Signals()
        var rows: RowImport = try RowImport(
            of: load.rowCount, setting: load.partialColumns, to: api, inTransaction: !noTransaction)
        rows.replacedFilter = replaceWhere
        let changed: JSON? = try prepare(for: load, by: api, replaces: replaces)
        if let warning = changed?["warning"]?.string { Notice.print("warning: \(warning)") }
        let target: TableApi = api.of(changed?["topic"]?.string ?? topic)
        rows.target = (target, (changed?["topicId"] ?? table?["topicId"])?.string)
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
            try rows.commit()
        } catch {
            progress.clear()
            let failure: any Error = replaces && noTransaction ? error : rows.abort(after: error)
            let isOwn: Bool = load.isNew && table == nil && !noTransaction && !rows.mayBeCommitted
            // Without its table, the next try can choose the columns again.
            if isOwn || replaces, let id = rows.target.id {
                _ = try? target.json(
                    "DELETE", target.path("/table"), query: [("lake", "drop"), ("topicId", id)])
            }
            throw replaces ? Failure(failure, leaving: "The table is unchanged.") : failure
        }
        if replaces { try fill(api, from: target.topic, &progress) }
        return rows.deletedCount
    }

    /// Has the broker check what ``write(_:to:_:replaces:_:)`` would do.
    private func check(_ load: FileLoad, by api: TableApi, replaces: Bool) throws {
        var rows: RowImport = try RowImport(
            of: load.rowCount, setting: load.partialColumns, to: api, inTransaction: false)
        rows.replacedFilter = replaceWhere
        rows.preview =
            load.isNew
            ? (replaces ? "replace" : "create", .object(definition(of: load, replaces: replaces)))
            : ("widen", .array(load.neededColumns.map(\.declaration)))
        _ = try prepare(for: load, by: api, replaces: replaces)
        try load.forEachRow { try rows.add($0, line: $1) }
        try rows.flush()
    }

    /// Creates or widens the table for the file's rows, and returns the broker's answer; a dry run only asks.
    private func prepare(for load: FileLoad, by api: TableApi, replaces: Bool) throws -> JSON? {
        let mode: [(String, JSON)] = dryRun.isOn ? [("dryRun", .bool(true))] : []
        guard load.isNew else {
            guard !load.neededColumns.isEmpty else { return nil }
            return try api.json(
                "PATCH", api.path("/table"),
                body: .object([("widen", .array(load.neededColumns.map(\.declaration)))] + mode))
        }
        return try api.json(
            "PUT", api.path(replaces ? "/replacement" : "/table"),
            body: .object(definition(of: load, replaces: replaces) + mode))
    }

    private func definition(of load: FileLoad, replaces: Bool) -> [(String, JSON)] {
        let settings: [(String, JSON)] = config.map { pair in
            (pair.key, .string(SettingUnits.plain(pair.value, of: pair.key)))
        }
        let members: [(String, JSON?)] = [
            ("columns", .array(load.columns.map(\.declaration))),
            ("key", .array(load.key.map(JSON.string))),
            ("format", format.map { .string($0.rawValue) }),
            ("adopt", replaces ? nil : .bool(true)),
            ("partitions", partitions.map { JSON($0) }),
            ("configs", settings.isEmpty ? nil : .object(settings)),
        ]
        return members.compactMap { name, value in value.map { (name, $0) } }
    }

    /// Has the broker make the table anew, with the rows of a temporary topic.
    private func fill(_ api: TableApi, from stage: String, _ progress: inout LoadProgress) throws {
        var next: JSON = .null
        repeat {
            progress.show("replacing the table")
            let answer: JSON
            do {
                answer = try api.json(
                    "POST", api.path("/replacement"),
                    body: .object([
                        ("from", .string(stage)), ("transactional", .bool(!noTransaction)),
                        ("next", next),
                    ]))
            } catch {
                throw Failure(
                    error,
                    leaving: "The new rows are in the topic \(stage), unless the table has them.",
                    advice: "Repeat the command to finish the replacement.")
            }
            progress.clear()
            if let warning = answer["warning"]?.string { Notice.print("warning: \(warning)") }
            next = answer["next"] ?? .null
        } while next != .null
    }

    private func report(_ load: FileLoad, _ retention: JSON?, replaces: Bool, deleted: Int64?)
        throws
    {
        let (isCreated, isReplaced) = (
            load.isNew && !dryRun.isOn && !replaces, replaces && !dryRun.isOn
        )
        guard options.json else {
            let needed: [String] = load.neededColumns.map { "\($0.name) \($0.typeName)" }
            let isLimited: Bool = (retention?["ms"]?.integer ?? retention?["bytes"]?.integer) != nil
            let change: String = isCreated ? "created, " : isReplaced ? "replaced, " : ""
            let lines: [String?] = [
                needed.isEmpty
                    ? nil
                    : "\(topic): \(dryRun.isOn ? "would get" : "has got") \(needed.joined(separator: ", "))",
                retention?["text"]?.string.flatMap {
                    load.isNew || isLimited ? "\(topic): keeps its rows \($0)" : nil
                },
                "\(topic): \(change)\(Count.of(load.rowCount, "row")) \(dryRun.isOn ? "would be loaded" : "loaded")"
                    + (deleted.map { ", in the place of \(Count.of(Int($0), "row"))" } ?? ""),
            ]
            return try Output.print(lines.compactMap { $0 })
        }
        try Output.print(
            .object([
                ("topic", .string(topic)), ("created", .bool(isCreated)),
                ("replaced", .bool(isReplaced)), ("rows", JSON(load.rowCount)),
                ("deleted", deleted.map(JSON.int) ?? .null),
                ("columns", .array(load.columns.map(\.declaration))),
                ("key", .array(load.key.map(JSON.string))), ("retention", retention ?? .null),
            ]))
    }
}

extension SchemaGenerator: ExpressibleByArgument {}
