import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import Iceberg
import KafkaMessages
import KafkaProtocol
import LakeColumns
import Parquet
import ServiceMessages
import ServiceToolkit
import Spooling
import Syscalls

/// What both kinds of verification share: the permit, the deadline, the requests to leaders, and the findings.
final class Inspection {
    let table: LakeTable
    let lake: Lake
    let memory: HeldMemory
    var findings: AskLakeResponse.Findings = AskLakeResponse.Findings()
    private let deadline: Instant
    /// What leaders need to tell deletes and equal keys.
    private var columns: TableColumns
    /// Nil unless the topic was rescaled.
    private var scaling: TableScaling?

    /// A leader is asked again for two seconds, because it may have changed, or its connection may be older than its process.
    private static let maxFailures: Int = 8
    private static let pauseMs: Int64 = 250
    /// More problems than this would not help the operator who reads them.
    private static let maxProblems: Int = 20

    init(of table: LakeTable, in lake: Lake, until deadline: Instant) {
        self.table = table
        self.lake = lake
        self.deadline = deadline
        columns = TableColumns(mapping: 2, unwraps: table.pointer.shape.unwraps)
        memory = HeldMemory(in: lake.context.memory)
    }

    /// Whether the table's metadata must match its pointer.
    ///
    /// An inherited table need not, because its original cluster may have committed to it since.
    var followsPointer: Bool { table.state != .inherited }

    /// The topic, while the table's rows are its records.
    var topic: TopicImage? {
        table.state == .active ? lake.broker.image.topics[table.topicID] : nil
    }

    /// Waits for the permit, and verifies the table in the way that fits its shape.
    func run() async throws -> AskLakeResponse {
        let counts = try await lake.verifications.withPermit {
            try checkDeadline()
            let (folder, metadata) = try lake.store.load(table)
            if metadata.offsets != table.pointer.positions.map(\.nextOffset.rawValue),
                followsPointer
            {
                note("the table's metadata names other offsets than its pointer")
            }
            try noteScaling(metadata)
            guard table.pointer.shape.isUpsert, table.history == nil else {
                return try await Verification(self).run(metadata, in: folder)
            }
            if table.outsideName != nil { try metadata.checkOnlyWriter() }
            columns = try TableColumns(of: metadata) ?? columns
            let schemas = TableSchemas(of: table.topicID, for: columns, in: lake)
            let keys = topic == nil ? PrimaryKeyResolver() : try await schemas.keys()
            do {
                return try await KeyVerification(self, keys).run(metadata, in: folder)
            } catch let error as SpoolError {
                throw LakeError.permanent("\(error)")
            }
        }
        for (count, problem) in counts where count > 0 {
            findings.problems.append("\(count) \(problem)")
        }
        if findings.problems.isEmpty {
            try await lake.verifications.withPermit { try await compareValues() }
        }
        return AskLakeResponse(
            tables: [TableStatus(table, in: lake.broker.image)], findings: findings)
    }

    private func noteScaling(_ metadata: TableMetadata) throws {
        guard let topic, topic.isRescaled, let base = lake.broker.image.lakeTables[topic: topic.id]
        else { return }
        let found: TableScaling = TableScaling(
            of: topic, table.history == nil ? metadata : try lake.store.load(base).metadata)
        scaling = found
        guard
            (0..<Int32(topic.partitions.count)).contains(where: {
                found.lacksRows($0, at: table.pointer)
            }
            )
        else { return }
        throw LakeError.permanent(
            "its rows have not followed the topic's rescaling yet; flush it first")
    }

    /// Lets other tasks run, and throws if the time is up.
    func nextStep() async throws {
        try await lake.runner.yield()
        try checkDeadline()
    }

    /// Compares the values of a sample.
    private func compareValues() async throws {
        let difference: String?
        do {
            difference = try await ValueSample(self)?.run()
        } catch let error as LakeError where error.isForeignForm {
            return
        } catch let error as TableError {
            throw LakeError(error)
        } catch let error as ParquetError {
            throw LakeError.permanent("a leader's sample cannot be read: \(error)")
        }
        // Other writers may update the rows of an append table in an external catalog.
        guard let difference, table.outsideName == nil || table.pointer.shape.isUpsert else {
            return
        }
        findings.problems.append(
            "\(findings.changedRows) of \(findings.sampledRows) sampled rows have other values than their records, such as \(difference)"
        )
    }

    /// Asks the partition's leader to list the first part of an offset range; nil if the table has no topic or the range is empty.
    func list(_ operation: LakeOperation, _ offsets: Range<Int64>, of partition: Int32) async throws
        -> PartitionReport?
    {
        try await ask(operation, offsets, of: partition, in: columns)?.reports[0]
    }

    /// Asks the partition's leader for any columns of an offset range, and returns the whole answer; it retries transient errors.
    func ask(
        _ operation: LakeOperation, _ offsets: Range<Int64>, of partition: Int32,
        in columns: TableColumns
    ) async throws -> Lake.LeaderAnswer? {
        let start = LakeTable.Position(nextOffset: Offset(rawValue: offsets.lowerBound))
        let settings: LakeTableConfiguration? = topic?.definition.lake
        var request = AskLakeRequest(operation, timeoutMs: Lake.firstWriteTimeoutMs)
        request.order.columns = Array(columns.json.text.utf8)
        request.order.keyMode = settings?.key ?? "auto"
        request.order.valueMode = settings?.value ?? "auto"
        var failures = 0
        while let topic, !offsets.isEmpty {
            var asked = PartitionRequest(partition, of: topic, from: start, to: offsets.upperBound)
            if table.pointer.shape.isUpsert, table.history == nil {
                // Its rows are where their keys are now.
                asked.knownPartitionCount = scaling == nil ? 0 : Int32(topic.partitions.count)
            } else {
                scaling?.complete(&asked)
            }
            let answer = try await lake.askLeaders(request, about: [asked], of: topic)[0]
            try checkDeadline()
            guard let fault = answer.reports[0].fault else { return answer }
            let pauseEnd = lake.runner.next(Self.pauseMs).upperBound
            guard fault.isRetriable, failures < Self.maxFailures, pauseEnd < deadline else {
                throw fault
            }
            failures += 1
            try await lake.runner.sleep(until: pauseEnd)
        }
        try await lake.runner.yield()
        return nil
    }

    func note(_ problem: String) {
        guard findings.problems.count < Self.maxProblems, !findings.problems.contains(problem)
        else { return }
        findings.problems.append(problem)
    }

    private func checkDeadline() throws(LakeError) {
        guard lake.now >= deadline else { return }
        throw LakeError(.requestTimedOut, "the table was not verified in time")
    }
}

/// A kind of wrong row, with how many there are.
typealias ProblemCount = (count: Int64, problem: String)
