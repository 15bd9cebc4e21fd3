import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import LakeColumns
import Parquet
import RecordText
import RowFiltering
import SchemaFormats
import ServiceToolkit
import Syscalls

/// A leader's list of the committed records of one partition whose rows meet the condition of an erasure.
///
/// The log is searched apart from the table, so that a repeated erasure also finds the records whose rows are gone. Each
/// record becomes a row first, because in a table that unwraps change events the condition is about that row.
final class MatchListing {
    private let options: MaskingDecoder.Options
    private let modes: ColumnModes
    private let schemas: TableSchemas
    private var columns: TableColumns
    private var writer: RowWriter
    private var filter: RowFilter
    private var row: RowGroup
    private var runs: [RowRun] = []
    /// The records whose rows stay, and that match only in other bytes, such as the old row of a change event.
    private var otherCount: Int64 = 0
    /// Why the last record was not taken.
    private var obstacle: (any Error)?

    /// An answer ends after the page that exceeds one of these, which bounds its size and the wait of other requests.
    private static let maxRuns: Int = 20_000
    private static let maxDurationMs: Int64 = 2000

    /// Answers with the start and the end of each run, and with where to go on.
    static func answer(_ request: AskLakeRequest, about topic: TopicImage, in lake: Lake)
        async throws -> AskLakeResponse
    {
        guard let asked = request.partitions.first, asked.nextOffset >= 0 else {
            throw LakeError(.invalidRequest, "the request has no offsets")
        }
        // The caller's thread must not wait for the store.
        try await lake.runner.yield()
        guard let table = lake.broker.image.lakeTables[topic: topic.id],
            let columns = try TableSnapshot(of: table, in: lake).columns
        else { throw LakeError.noTable(topic.name) }
        let options: MaskingDecoder.Options = try await RowMatcher.options(
            for: request.deletion, of: topic.name,
            lake.broker.image.overrides(of: .topic(topic.name)), in: lake)
        let first: LakeTable.Position = .init(nextOffset: Offset(rawValue: asked.nextOffset))
        return try await MatchListing(options, columns, of: topic, in: lake).list(
            PartitionRequest(asked.index, of: topic, from: first, to: asked.endOffset),
            of: topic.id, in: lake)
    }

    private init(
        _ options: MaskingDecoder.Options, _ columns: TableColumns, of topic: TopicImage,
        in lake: Lake
    ) throws {
        let schemas: TableSchemas = TableSchemas(of: topic.id, for: columns, in: lake)
        let modes: ColumnModes = try ColumnModes(
            key: topic.definition.rows.key, value: topic.definition.rows.value)
        self.options = options
        self.modes = modes
        self.schemas = schemas
        self.columns = columns
        writer = RowWriter(columns, modes: modes, schemas.supplier)
        filter = RowFilter(options, for: columns)
        row = RowGroup(fields: columns.fields)
    }

    private func list(_ partition: PartitionRequest, of topic: Uuid, in lake: Lake) async throws
        -> AskLakeResponse
    {
        let start: Instant = lake.now
        var records: CommittedRecords = try CommittedRecords(partition, of: topic, on: lake.broker)
        records.showDeletedRecords()
        let held: HeldMemory = HeldMemory(in: lake.context.memory)
        while true {
            let outcome: CommittedRecords.Outcome = try read(&records, partition.index, held)
            if let error = obstacle.take() { try await recover(from: error) }
            guard outcome != .end, runs.count < Self.maxRuns,
                lake.now.milliseconds(since: start) <= Self.maxDurationMs
            else {
                var report: PartitionReport = records.report
                report.isAtEnd = outcome == .end
                report.runs = runs.flatMap { [$0.start, $0.end] }
                var response: AskLakeResponse = .init(partitions: [report])
                response.deletions = [.init(hiddenRows: otherCount)]
                return response
            }
            if outcome == .loading { try await lake.runner.backOff(since: start) }
            try await lake.runner.yield()
        }
    }

    private func read(_ records: inout CommittedRecords, _ partition: Int32, _ held: HeldMemory)
        throws -> CommittedRecords.Outcome
    {
        defer { held.byteCount = 0 }
        let fields: [Field] = columns.fields
        let needed: Set<Int> = Set(filter.fields.map(\.id))
        let fresh: RowCursor = RowCursor(fields: fields)
        return try records.read(holding: { held.byteCount = $0 }) { record, batch in
            let place: RowOrigin = RowOrigin(of: record, in: batch, partition: partition)
            do {
                try writer.prepare(record, at: place)
                row.removeAll()
                _ = writer.append(record, at: place, to: &row)
                guard row.rowCount > 0 else { return true }
                var cursor: RowCursor = fresh
                let values: [RowValue] = zip(fields, cursor.next(in: row)).compactMap {
                    needed.contains($0.id) ? $1 : nil
                }
                if try filter.passes(values) {
                    runs.append(row: place.offset, of: partition, in: 0)
                } else if filter.keepsMatch {
                    otherCount += 1
                }
            } catch {
                obstacle = error
            }
            return obstacle == nil
        }
    }

    /// Fetches a missing schema, or adds the columns of one that the table has not met.
    private func recover(from error: any Error) async throws {
        if let doubt = error as? RowFilter.Doubt { throw LakeError(.invalidRequest, doubt.reason) }
        guard let missing = error as? MissingColumns else {
            return try await schemas.recover(from: error)
        }
        let before: TableColumns = columns
        try await schemas.use {
            try columns.evolve(for: missing.use, by: schemas.supplier(of: missing.use.part))
        }
        guard columns != before else { throw LakeError.transient("a schema has changed") }
        writer = RowWriter(columns, modes: modes, schemas.supplier)
        filter = RowFilter(options, for: columns)
        row = RowGroup(fields: columns.fields)
    }
}
