import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaMessages
import ServiceMessages
import Syscalls
import UserInput

/// `strom lake verify`.
struct LakeVerify: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "verify",
        abstract: "Check that lake tables have each committed record exactly once.",
        discussion: """
            A broker reads the partition, leader epoch and offset of every row. COMPARED
            counts the rows whose records it has found in the log or the tier. It compares
            the values of up to 16,000 rows, at random places, and changes nothing. The
            command ends with 1 if a file cannot be read, or if a row is missing, repeated,
            changed or without a record. A table may take an hour, or as long as --timeout
            says. An upsert table must have the last record of each key, and no other. Rows
            that were deleted on purpose are not missing.

            EXAMPLES
              strom lake verify
              strom lake verify orders --json
            """)

    @Argument(help: "The tables. (default: all)")
    var tables: [String] = []

    @OptionGroup var options: ClientOptions

    func run() throws {
        var names: [String] = tables
        if names.isEmpty {
            let all = try LakeClient(options).list()
            names = all.filter { $0.state != "new" && $0.state != "dropped" }.map(\.name)
        }
        options.givenTimeout = options.givenTimeout ?? LengthOfTime(seconds: 3600)
        let client = try LakeClient(options)
        var table = Table("TABLE", "FILES", "ROWS", "COMPARED", "STATE")
        var problems: [String] = []
        var notes: [String] = []
        var results: [JSON] = []
        try Each.of(names) { name in
            guard let found = try client.ask(.verify, about: name)?.findings else {
                guard try client.status(of: name) != nil else { throw Failure.noTable(name) }
                throw Failure(
                    "table \(name) has no commit yet",
                    advice: "Run `\(commandLine("lake flush", name))`.")
            }
            table.add(
                name, "\(found.files)", "\(found.rows)", "\(found.comparedRows)",
                found.problems.isEmpty ? "ok" : "damaged")
            problems += found.problems.map { "\(name): \($0)" }
            if found.deletedRows > 0 {
                notes.append(
                    "\(name): \(Count.of(Int(found.deletedRows), "row")) removed on purpose")
            }
            if found.changedRows > 0, found.problems.isEmpty {
                notes.append(
                    "\(name): another writer has changed \(found.changedRows) of \(found.sampledRows) sampled rows"
                )
            }
            notes += found.splitKeyLines(of: name)
            notes += (try? client.status(of: name))?.columnWarnings ?? []
            results.append(json(of: name, found).with(found.splitKeyMembers))
        } end: {
            guard !options.json else { return try Output.print(.array(results)) }
            if tables.isEmpty || !results.isEmpty {
                try Output.print(table.lines + notes + problems)
            }
        }
        guard !problems.isEmpty else { return }
        throw Failure(
            "the check has found \(Count.of(problems.count, "problem"))",
            advice: "Put lost files back from a backup. Rows without a record may be the only copy "
                + "of what the log has lost. See docs/how-to/lake-failures.md.")
    }

    private func json(of name: String, _ found: AskLakeResponse.Findings) -> JSON {
        .object([
            ("table", .string(name)), ("files", .int(found.files)), ("rows", .int(found.rows)),
            ("comparedRows", .int(found.comparedRows)), ("repeatedRows", .int(found.repeatedRows)),
            ("earlyRows", .int(found.earlyRows)), ("missingRows", .int(found.missingRows)),
            ("surplusRows", .int(found.surplusRows)), ("deletedRows", .int(found.deletedRows)),
            ("sampledRows", .int(found.sampledRows)), ("changedRows", .int(found.changedRows)),
            ("problems", .array(found.problems.map(JSON.string))),
        ])
    }
}
