import Administration
internal import ArgumentParser
import Bytes
import struct ClusterMetadata.SupportedFeature
import Commands
import Configuration
internal import Encoding
import Filtering
import KafkaClient
import KafkaMessages
import KafkaProtocol
import ServiceMessages
import Syscalls
import Telemetry
import UserInput

/// `strom lake delete`.
struct LakeDelete: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Erase rows from a lake table, its histories and its files.",
        discussion: """
            It flushes the table, and ends when readers no longer get the rows. After
            --grace, all earlier snapshots and their files are deleted. This cannot be
            undone. If the command fails, run it again.

            Readers of rows also lose the matching records that the topic still has: in a
            keyed topic, their keys get tombstones. The command says what consumers can
            still read, and what removes that.

            It ends with 1 if it cannot search some rows, if records are not rows yet, or
            while an earlier table of the same name exists.
            `strom lake drop` deletes a whole table.

            EXAMPLES
              strom lake delete orders --where "email = 'ann@example.com'" --dry-run
              strom lake delete customers --where 'key.id = 17' --grace 10m
            """)

    @Argument(help: "The table.")
    var table: String

    @Option(
        name: .customLong("where"),
        help: ArgumentHelp("The condition, as for `strom consume --decode`.", valueName: "filter"))
    var condition: String = ""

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

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    /// It waits so long for the transactions that are open at its start.
    private static let transactionMs: Int64 = 5000

    func validate() throws {
        // Kafka's protocol would cut a longer one, which can change its meaning.
        guard condition.utf8.count <= Int16.max else {
            throw ValidationError("--where has at most \(Int16.max) bytes. Erase in several steps.")
        }
        guard try FilterOptions.filter(condition).paths.isEmpty else { return }
        throw ValidationError(
            "--where needs a condition. To erase all rows, write --where 'partition >= 0'; "
                + "`\(commandLine("lake drop", table))` deletes the table itself.")
    }

    func run() throws {
        if !dryRun.isOn { try options.announceCluster() }
        let client = try LakeClient(options)
        guard let status = try client.status(of: table) else { throw Failure.noTable(table) }
        var lack: String? = try flush(status, by: client)
        var deletion: AskLakeRequest.Deletion = .init(
            id: Self.newID(), condition: condition, nowMs: Timestamp.now().rawValue,
            keyFormat: keyFormat?.rawValue ?? "", graceMs: grace?.milliseconds ?? 3_600_000,
            isDryRun: true)
        var reports: [AskLakeResponse.Deletions] = []
        try consent.obtain(dryRun) {
            reports = try client.delete(deletion, from: table)
            return reports.map { Loss(.erasure, of: $0.table, count: $0.rows + $0.hiddenRows) }
        }
        if !dryRun.isOn || reports.isEmpty {
            // Records may have arrived while the question was open.
            if consent.asksTerminal { lack = try flush(status, by: client) }
            deletion.id = Self.newID()
            deletion.isDryRun = dryRun.isOn
            reports = try client.delete(deletion, from: table)
        }
        for (index, report) in reports.enumerated() where report.undecodedRows > 0 {
            reports[index].problems.append(
                "\(Count.of(Int(report.undecodedRows), "row")) could not be decoded, and may match; "
                    + "--where \"value contains 'TEXT'\" searches the bytes")
        }
        if let lack { reports[0].problems.append(lack) }
        for earlier in try client.list()
        where earlier.topic == status.topic && earlier.name != status.name
            && earlier.state != "dropped"
            && TableHistory(rawValue: earlier.mode) == nil && status.name == status.topic
        {
            reports[0].problems.append(
                "\(earlier.name) has rows of an earlier table of this name; erase them there too, "
                    + "and delete that table with `\(commandLine("lake drop", earlier.name))` once nobody needs it"
            )
        }
        let records: ErasedRecords? = hideRecords(
            of: deletion, status, by: client, noting: &reports[0].problems)
        if records?.isKeyed == true, status.mode != "upsert", !dryRun.isOn {
            // An append table has a row for each tombstone, with its key.
            if let lack = try flush(status, by: client), reports[0].problems.isEmpty {
                reports[0].problems.append(lack)
            }
            deletion.id = Self.newID()
            reports[0].purgeTimeMs = try client.delete(deletion, from: table)[0].purgeTimeMs
        }
        if options.json {
            try Output.print(.array(reports.map { json($0, records: records?.count) }))
        } else {
            try Output.print(lines(reports))
        }
        if let notice = records?.notice { Notice.print(notice) }
        let problems: [String] = reports.flatMap { report in
            report.problems.map { "table \(report.table): \($0)" }
        }
        guard !problems.isEmpty else { return }
        throw Failure(problems.joined(separator: "; "), advice: "See docs/how-to/erasing.md.")
    }

    private static func newID() -> Uuid {
        Uuid(high: .random(in: 0 ... .max), low: .random(in: 0 ... .max))
    }

    /// Takes the matching records of the table's topic from the readers of rows; nil if they are not known.
    private func hideRecords(
        of deletion: AskLakeRequest.Deletion, _ status: TableReport, by lake: LakeClient,
        noting problems: inout [String]
    ) -> ErasedRecords? {
        guard ["new", "active", "off"].contains(status.state) else { return nil }
        var records: ErasedRecords?
        do {
            let client: KafkaClient = try options.client()
            guard
                try client.features().level(of: SupportedFeature.clusterVersion)
                    >= DeletedRows.clusterLevel
            else {
                Notice.print(
                    "warning: readers of rows still get the records that the topic has; "
                        + "repeat the command after `strom cluster upgrade`")
                return nil
            }
            records = try ErasedRecords(
                of: deletion, in: TopicLeaders(of: status.topic, by: client),
                isUpsert: status.mode == "upsert", lake
            )
            if !dryRun.isOn { try records?.hide() }
        } catch {
            let reason: String =
                (error as? ClientError)?.message ?? (error as? Failure)?.sentence ?? "\(error)"
            problems.append("readers of rows may still get the rows from its topic: \(reason)")
            // Compaction removes no record that lacks a tombstone.
            if records?.awaitsCompaction == true { return nil }
        }
        return records
    }

    /// Brings the records that the topic has now into the table, and says why if some stay out.
    private func flush(_ status: TableReport, by lake: LakeClient) throws -> String? {
        guard ["new", "active", "off"].contains(status.state) else { return nil }
        let client: KafkaClient = try options.client()
        // A merged table has the offsets of its input, whose changes must become rows first.
        let topic: MetadataResponse.Topics = try client.topic(status.topic)
        let partitions: [PartitionName] = topic.partitions.map {
            PartitionName(topic.writtenName, $0.partitionIndex)
        }
        let starts = try client.offsets(.beginning, of: partitions)
        let ends = try client.offsets(.end, of: partitions)
        func lags(_ positions: [Int64]) -> Bool {
            partitions.contains { partition in
                guard let start = starts[partition], let end = ends[partition] else { return true }
                let position: Int64 = positions.dropFirst(Int(partition.index)).first ?? 0
                return max(position, topic.isMerged ? 0 : start.offset.rawValue)
                    < end.offset.rawValue
            }
        }
        guard !status.formats.isEmpty else {
            return lags(status.nextOffsets)
                ? "its topic has records that it lacks, and that become rows when strom.lake is set again; repeat the command then"
                : nil
        }
        let deadline: Instant = Instant.now().advanced(byMilliseconds: Self.transactionMs)
        while lags(try lake.ask(.flush, about: status.topic)?.tables.first?.nextOffsets ?? []) {
            guard Instant.now() < deadline else {
                return "matching records may wait behind an open transaction, which "
                    + "`\(commandLine("txn producers", topic.writtenName))` shows; repeat the command when it has ended"
            }
            Thread.sleep(milliseconds: 200)
        }
        return nil
    }

    private func lines(_ reports: [AskLakeResponse.Deletions]) -> [String] {
        var list = Table("TABLE", "ROWS", "HIDDEN", "FILES")
        for report in reports {
            list.add(report.table, "\(report.rows)", "\(report.hiddenRows)", "\(report.files)")
        }
        let time: String = Timestamp(rawValue: reports[0].purgeTimeMs).iso8601
        return list.lines + [
            dryRun.isOn
                ? "these rows would be erased"
                : "erased; earlier snapshots and their files are due for deletion at \(time)"
        ]
    }

    private func json(_ report: AskLakeResponse.Deletions, records: Int64?) -> JSON {
        .object([
            ("table", .string(report.table)), ("rows", .int(report.rows)),
            ("hiddenRows", .int(report.hiddenRows)),
            ("undecodedRows", .int(report.undecodedRows)), ("files", .int(report.files)),
            ("purgeTimeMs", dryRun.isOn ? .null : .int(report.purgeTimeMs)),
            ("recordsInTopic", records.map(JSON.int) ?? .null),
            ("problems", .array(report.problems.map(JSON.string))),
        ])
    }
}
