import ClusterBroker
import ClusterMetadata
import Configuration
import Iceberg
import KafkaMessages
import KafkaProtocol
import Parquet
import Syscalls

/// Compares the rows of a table with its pointer, and with the committed records that the log and the tier still have.
///
/// It reads the partition, epoch and offset of every row. Each step reads one file, or takes one answer of a leader.
/// They follow each other, so only one thread uses it at a time.
final class Verification: @unchecked Sendable {
    private let table: LakeTable
    private let lake: Lake
    private let deadline: Instant
    private let done: Reply
    private let memory: HeldMemory
    private var files: [DataFile] = []
    private var fields: [Field] = []
    private var rows: RowRuns
    private var findings = AskLakeResponse.Findings()
    /// Rows that retention has removed, or that lie in files of other writers, which Strom cannot read.
    private var unseenRows: Int64 = 0
    /// How many questions to leaders have failed in a row.
    private var failures: Int = 0

    private static let columns = ["__partition", "__leader_epoch", "__offset"]
    /// A leader is asked again, because it may have changed, or its connection may be older than its process.
    private static let mostFailures: Int = 8
    private static let pauseMs: Int64 = 250

    init(of table: LakeTable, in lake: Lake, during time: Range<Instant>, _ done: @escaping Reply) {
        (self.table, self.lake, self.done, deadline) = (table, lake, done, time.upperBound)
        memory = HeldMemory(in: lake.work.memory)
        rows = RowRuns(from: .first, mostRuns: lake.rowBytes / 32)
    }

    /// Any thread may call it.
    func begin() {
        lake.checks.take { [self] in
            attempt { () throws(LakeFault) in
                let (folder, metadata) = try lake.store.load(table)
                try list(metadata, in: folder)
                read(from: 0, in: folder)
            }
        }
    }

    /// Runs a step, and ends with its fault or when the time is up.
    private func attempt(_ step: () throws(LakeFault) -> Void) {
        do throws(LakeFault) {
            guard lake.work.now < deadline else {
                throw LakeFault(.requestTimedOut, "the table was not verified in time")
            }
            try step()
        } catch {
            finish(AskLakeResponse(error))
        }
    }

    private func finish(_ response: AskLakeResponse) {
        lake.checks.end()
        done(response)
    }

    // MARK: The table

    /// An inherited table may have later commits of its own cluster.
    private var followsPointer: Bool { table.state != .inherited }

    private func list(_ metadata: TableMetadata, in folder: TableFolder) throws(LakeFault) {
        fields = Self.columns.compactMap { name in metadata.fields.first { $0.name == name } }
        guard fields.map(\.type) == [.int, .int, .long] else {
            throw .lasting("the table lacks the columns \(Self.columns.joined(separator: ", "))")
        }
        do throws(TableError) {
            try folder.forEachFile(of: metadata) { file in
                files.append(file)
                files[files.count - 1].columns = []
            }
        } catch {
            throw LakeFault(error)
        }
        findings.files = Int64(files.count)
        findings.rows = files.reduce(0) { $0 &+ $1.rowCount }
        unseenRows = files.reduce(metadata[.expiredRows]) { $0 &+ ($1.isOwn ? 0 : $1.rowCount) }
        files = files.filter(\.isOwn)
        let offsets = table.pointer.positions.map(\.nextOffset.rawValue)
        if metadata.offsets != offsets, followsPointer {
            findings.problems.append("the table's metadata names other offsets than its pointer")
        }
    }

    private func read(from index: Int, in folder: TableFolder) {
        guard index < files.count else {
            findings.repeatedRows += rows.join()
            return compare(rows.window.lowerBound.partition, in: folder)
        }
        do throws(LakeFault) {
            try read(files[index], in: folder)
        } catch {
            note(error.reason)
        }
        memory.byteCount = rows.byteCount + 256 * files.count
        lake.work.run { [self] in attempt { read(from: index + 1, in: folder) } }
    }

    private func read(_ file: DataFile, in folder: TableFolder) throws(LakeFault) {
        let stored = try StoredFile(file, in: folder)
        var group = RowGroup(fields: fields)
        var count: Int64 = 0
        for index in stored.rowGroups.indices {
            group.removeAll()
            try stored.read(rowGroup: index, into: &group)
            for (partition, (epoch, offset)) in zip(
                group.integers(of: 0), zip(group.integers(of: 1), group.integers(of: 2)))
            {
                rows.add(row: offset, of: Int32(clamping: partition), in: Int32(clamping: epoch))
                count += 1
            }
        }
        guard count != file.rowCount else { return }
        throw .lasting("\(file.name) has \(count) rows, and its manifest names \(file.rowCount)")
    }

    private func note(_ problem: String) {
        guard findings.problems.count < 20, !findings.problems.contains(problem) else { return }
        findings.problems.append(problem)
    }

    // MARK: The log

    /// The topic, while the table's rows are its records.
    private var topic: TopicImage? {
        table.state == .active ? lake.broker.image.topics[table.topicID] : nil
    }

    /// Compares a partition's part of the window, and then the next ones.
    private func compare(_ partition: Int32, in folder: TableFolder) {
        let last = rows.window.upperBound
        guard partition <= last.partition, partition < table.pointer.positions.count else {
            guard last != .last else { return conclude() }
            rows = RowRuns(from: last, mostRuns: lake.rowBytes / 32)
            return read(from: 0, in: folder)
        }
        let (position, offsets) = (table.pointer.position(partition), rows.offsets(of: partition))
        let end = position.nextOffset.rawValue
        findings.earlyRows += rows.count(
            in: partition, at: end..<Int64.max, since: position.lastEpoch.rawValue)
        // The table has read these in another log.
        for left in position.ends
        where left.epoch >= position.lastEpoch && left.offset.rawValue > end {
            findings.earlyRows -= rows.count(
                of: RowRun(
                    partition: partition, epoch: left.epoch.rawValue, start: end,
                    end: left.offset.rawValue))
        }
        compare(offsets.clamped(to: 0..<max(end, 0)), of: partition, in: folder)
    }

    private func compare(_ offsets: Range<Int64>, of partition: Int32, in folder: TableFolder) {
        guard let topic, !offsets.isEmpty else {
            return lake.work.run { [self] in compare(partition + 1, in: folder) }
        }
        let start = LakeTable.Position(nextOffset: Offset(rawValue: offsets.lowerBound))
        let order = PartitionOrder(partition, of: topic, from: start, to: offsets.upperBound)
        let request = AskLakeRequest(.offsets, timeoutMs: Lake.orderMs)
        lake.askLeaders(request, about: [order], of: topic) { [self] answers in
            attempt { () throws(LakeFault) in
                let report = answers[0].reports[0]
                if let fault = report.fault {
                    let pause = lake.work.next(Self.pauseMs)
                    failures += 1
                    guard fault.mayPass, failures <= Self.mostFailures, pause.upperBound < deadline
                    else { throw fault }
                    return lake.work.wait(until: { false }, during: pause) { [self] _ in
                        compare(offsets, of: partition, in: folder)
                    }
                }
                failures = 0
                take(report, among: offsets)
                let rest = report.isAtEnd ? offsets.upperBound : report.nextOffset
                compare((rest..<Int64.max).clamped(to: offsets), of: partition, in: folder)
            }
        }
    }

    private func take(_ report: PartitionReport, among offsets: Range<Int64>) {
        let end = report.isAtEnd ? offsets.upperBound : report.nextOffset
        let listed = (min(report.gapEnd, end)..<end).clamped(to: offsets)
        var found: Int64 = 0
        for index in stride(from: 2, to: report.runs.count, by: 3) {
            let (epoch, start, end) = (
                report.runs[index - 2], report.runs[index - 1], report.runs[index]
            )
            let run = RowRun(
                partition: report.index, epoch: Int32(clamping: epoch), start: start,
                end: max(start, end))
            guard let run = run.clamped(to: listed) else { continue }
            let count = rows.count(of: run)
            found += count
            findings.missingRows += run.count - count
        }
        findings.comparedRows += found
        findings.surplusRows += rows.count(in: report.index, at: listed) - found
    }

    /// Compaction of the topic explains rows that only the table has.
    private func conclude() {
        let configuration = topic.map { lake.broker.configuration(of: $0) }
        let isCompacted = configuration?.cleanupPolicy.contains(.compact) ?? false
        for (count, problem) in [
            (findings.repeatedRows, "rows repeat others"),
            (followsPointer ? findings.earlyRows : 0, "rows lie behind the table's pointer"),
            (findings.missingRows &- unseenRows, "committed records have no row"),
            (
                isCompacted ? 0 : findings.surplusRows,
                "rows have no committed record, as after an unclean election"
            ),
        ] where count > 0 {
            findings.problems.append("\(count) \(problem)")
        }
        var response = AskLakeResponse()
        (response.findings, response.tables) = (
            findings, [TableStatus(table, in: lake.broker.image)]
        )
        finish(response)
    }
}
