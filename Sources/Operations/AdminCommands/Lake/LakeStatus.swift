import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaMessages
import ServiceMessages
import Syscalls

/// `strom lake status`.
struct LakeStatus: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show lake tables, how far they lag behind their topics, and what fails.",
        discussion: """
            LAG counts the stable offsets that the table lacks. BAD counts the rows whose
            key or value could not be decoded. For tables that are named, the command also
            shows where they are, and the keys that have moved to other partitions.

            STATES
              new        has no commit yet
              active     gets the records of its topic
              off        has a topic without strom.lake
              ended      has lost its topic
              inherited  came with a restore, and is only read
              dropped    is being deleted

            EXAMPLES
              strom lake status
              strom lake status orders --json
              strom lake status --check && echo "all is well"
            """)

    @Argument(help: "The tables. (default: all)")
    var tables: [String] = []

    @Flag(help: "Only list all tables. That asks neither the store nor the leaders.")
    var quick = false

    @Flag(help: "Exit with code 1 if a table has an error.")
    var check = false

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard quick, check || !tables.isEmpty else { return }
        throw ValidationError("--quick takes neither tables nor --check.")
    }

    func run() throws {
        let client = try LakeClient(options)
        var reports: [TableReport] = try tables.isEmpty ? client.list() : []
        if !quick {
            // A dropped table can no longer be looked up by name.
            reports = try reports.map { listed in
                try listed.state == "dropped" ? listed : client.status(of: listed.name) ?? listed
            }
        }
        var findings: [String: AskLakeResponse.Findings] = [:]
        try Each.of(tables) { name in
            guard let report = try client.status(of: name) else { throw Failure.noTable(name) }
            reports.append(report)
            guard report.maySplitKeys, !check else { return }
            // Keys need READ and a pass over the table, and the status must work without either.
            findings[name] = try? client.ask(.verify, about: name)?.findings
            if findings[name] == nil {
                Notice.print("`\(commandLine("lake verify", name))` names the keys that have moved")
            }
        } end: {
            let objects = reports.map { $0.json.with(findings[$0.name]?.splitKeyMembers ?? []) }
            guard !options.json else { return try Output.print(.array(objects)) }
            let keys = tables.flatMap { findings[$0]?.splitKeyLines(of: $0) ?? [] }
            if tables.isEmpty || !reports.isEmpty { try Output.print(lines(reports) + keys) }
        }
        if check, reports.contains(where: { $0.lastError != nil }) { throw Failure.reported }
    }

    private func lines(_ reports: [TableReport]) -> [String] {
        var table = Table(TableReport.headings)
        var notes: [String] = []
        for report in reports {
            table.add(report.cells)
            if !tables.isEmpty, !report.location.isEmpty {
                notes.append("\(report.name) lies in \(report.location)")
            }
            if let name = report.outsideName, !name.hasSuffix("." + report.name) {
                notes.append("\(report.name) is \(name) in the external catalog")
            }
            notes += report.warnings
        }
        return table.lines + notes
    }
}
