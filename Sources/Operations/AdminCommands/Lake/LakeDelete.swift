import Administration
internal import ArgumentParser
import Bytes
import Commands
import Configuration
internal import Encoding
import Filtering
import KafkaMessages
import ServiceMessages
import Syscalls
import Telemetry

/// `strom lake delete`.
struct LakeDelete: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Erase rows from a table, its histories and its files.",
        discussion: """
            It flushes the table, and ends when readers no longer get the rows. After
            --grace, all earlier snapshots and their files are deleted. This cannot be
            undone. The topic keeps its records. If the command fails, run it again.
            Without --where it is `strom lake drop`, which deletes the whole table.

            EXAMPLES
              strom lake delete orders --where "email = 'ann@example.com'" --dry-run
              strom lake delete customers --where 'key.id = 17' --grace 10m
            """)

    @Argument(help: "The table.")
    var table: String

    @Option(
        name: .customLong("where"),
        help: ArgumentHelp("The condition, as for `strom consume --decode`.", valueName: "filter"))
    var condition: String

    @Option(
        help: ArgumentHelp(
            "Filter keys in this format. (default: the topic's strom.key.format)",
            valueName: "format"))
    var keyFormat: KeyFormat?

    @Option(
        help: ArgumentHelp(
            "How long running queries can still read the old files. (default: 1h)",
            valueName: "duration"), transform: LengthOfTime.inSeconds)
    var grace: LengthOfTime?

    @Flag(help: "Only count the rows.")
    var dryRun = false

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard try FilterOptions.filter(condition).paths.isEmpty else { return }
        throw ValidationError(
            "--where is empty. To erase all rows, write --where 'partition >= 0'.")
    }

    func run() throws {
        if !dryRun { try options.announceCluster() }
        let client = try LakeClient(options)
        guard let status = try client.status(of: table) else { throw Failure.noTable(table) }
        if !status.formats.isEmpty { _ = try client.ask(.flush, about: status.topic) }
        var deletion = AskLakeRequest.Deletion()
        deletion.id = Uuid(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
        deletion.condition = condition
        deletion.nowMs = Timestamp.now().rawValue
        deletion.keyFormat = keyFormat?.rawValue ?? ""
        deletion.graceMs = grace?.milliseconds ?? 3_600_000
        deletion.isDryRun = dryRun
        let reports = try client.delete(deletion, from: table)
        if options.json {
            try Output.print(.array(reports.map(json)))
        } else {
            try Output.print(lines(reports))
        }
        guard let problem = reports.flatMap(\.problems).first else { return }
        throw Failure("table \(table): \(problem)", advice: "See docs/how-to/erasing.md.")
    }

    private func lines(_ reports: [AskLakeResponse.Deletions]) -> [String] {
        var list = Table("TABLE", "ROWS", "HIDDEN", "FILES")
        var notes: [String] = []
        for report in reports {
            list.add(report.table, "\(report.rows)", "\(report.hiddenRows)", "\(report.files)")
            guard report.undecodedRows > 0 else { continue }
            notes.append(
                "\(report.table): \(Count.of(Int(report.undecodedRows), "other row")) could not be decoded; "
                    + "--where \"value contains 'TEXT'\" searches the bytes")
        }
        let time: String = Timestamp(rawValue: reports[0].purgeTimeMs).iso8601
        return list.lines + notes + [
            dryRun
                ? "these rows would be erased"
                : "erased; earlier snapshots and their files are due for deletion at \(time)"
        ]
    }

    private func json(_ report: AskLakeResponse.Deletions) -> JSON {
        .object([
            ("table", .string(report.table)), ("rows", .int(report.rows)),
            ("hiddenRows", .int(report.hiddenRows)),
            ("undecodedRows", .int(report.undecodedRows)), ("files", .int(report.files)),
            ("purgeTimeMs", dryRun ? .null : .int(report.purgeTimeMs)),
            ("problems", .array(report.problems.map(JSON.string))),
        ])
    }
}
