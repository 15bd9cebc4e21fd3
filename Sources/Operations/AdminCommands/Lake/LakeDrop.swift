import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaMessages
import ServiceMessages
import Syscalls

/// `strom lake drop`.
struct LakeDrop: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "drop",
        abstract: "Delete lake tables with all their rows, snapshots and files.",
        discussion: """
            This cannot be undone, and a table may have rows that its topic no longer has.
            The topic must be gone, or be without strom.lake; its records stay. A table
            of a restore or an external catalog is only forgotten, and its files stay.
            A changelog and a binlog go with their table.

            EXAMPLES
              strom config delete --topic orders strom.lake
              strom lake drop orders --dry-run
              strom lake drop orders
            """)

    @Argument(help: "The tables.")
    var tables: [String]

    @OptionGroup var dryRun: DryRun

    @Flag(help: "If a table does not exist, succeed.")
    var ifExists = false

    @OptionGroup var consent: LossConsent

    @OptionGroup var options: ClientOptions

    func run() throws {
        if !dryRun.isOn { try options.announceCluster() }
        let client = try LakeClient(options)
        var dropped: [JSON] = []
        // One question covers all tables, so that a refusal drops none.
        let found: [(name: String, report: Result<TableReport?, any Error>)] = tables.map { name in
            (name, Result { try unfilled(name, client) })
        }
        let reports: [TableReport] = found.compactMap { try? $0.report.get() }
        reports.forEach(warn)
        try consent.obtain(for: reports.map { .dropLakeTable($0) }, by: client.client, dryRun)
        try Each.of(found) { name, outcome in
            guard let report = try outcome.get() else {
                guard ifExists else { throw Failure.noTable(name) }
                return try Output.print(options.json ? [] : ["\(name): does not exist"])
            }
            // If the table is already gone, an earlier attempt has dropped it and its response was lost.
            if !dryRun.isOn { _ = try client.ask(.drop, about: name) }
            dropped.append(report.json)
            if !options.json { try Output.print([line(report)]) }
        } end: {
            if options.json { try Output.print(.array(dropped)) }
        }
    }

    private func unfilled(_ name: String, _ client: LakeClient) throws -> TableReport? {
        let report: TableReport? = try client.status(of: name)
        try report?.requireUnfilled()
        return report
    }

    /// Warns of what the user may not expect.
    private func warn(of report: TableReport) {
        if report.mayBeShared, report.ownsFiles {
            Notice.print(
                "warning: \(report.name) has had no commit since the broker started; if this cluster is a copy "
                    + "of one that is stopped, that one loses the table too")
        }
        if report.hasErasures, report.state == "off", report.outsideName == nil {
            Notice.print(
                "warning: rows were erased from \(report.name); a new table gets those again that the topic still has"
            )
        }
    }

    private func line(_ report: TableReport) -> String {
        let start = "\(report.name): \(dryRun.isOn ? "would be " : "")"
        if let external = report.outsideName {
            return "\(start)forgotten; it stays in the catalog as \(external), with its files"
                + (report.mode == "upsert"
                    ? ", and any history stays in strom-histories/ of the store" : "")
        }
        if let error = report.lastError, report.state != "inherited" {
            return "\(start)dropped, but its files may stay in \(report.location): \(error)"
        }
        let histories = report.mode == "upsert" ? ", any history," : ""
        return report.state == "inherited"
            ? "\(start)forgotten; its files stay in \(report.location)"
            : "\(start)dropped, with \(report.contents)\(histories) and all else in \(report.location)"
    }
}
