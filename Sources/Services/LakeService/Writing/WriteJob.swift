import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import Iceberg
import KafkaMessages
import KafkaProtocol
import LakeColumns
import ServiceMessages
import ServiceToolkit
import Syscalls

/// A leader's part of a round: it turns its records into files, in the order of partition and offset.
///
/// Each step reads one page. The job may end before its partitions do, because the next round goes on where it has stopped.
final class WriteJob {
    private let request: AskLakeRequest
    private let lake: Lake
    private let time: Range<Instant>
    /// When a committer on another broker stops waiting for the job.
    private let expiry: Instant?
    private let spec: PartitionSpec
    private let files: any RoundOutput
    private let page: HeldMemory
    private var writer: RowWriter
    private let schemas: TableSchemas
    /// The reader of the present partition.
    private var records: CommittedRecords?
    private var response = AskLakeResponse()
    private var reported: Set<SchemaUse> = []
    /// Why the last record was not taken; nil if the round had no room.
    private var obstacle: (any Error)?

    /// A job ends after this time if other jobs wait, so that a backlog delays no other table for long.
    private static let timeSliceMs: Int64 = 2000
    /// Looking ahead ends with so many pieces of schemas, which bounds the response.
    private static let maxNeededSchemas: Int = 256

    /// Waits for a permit, and carries out a request to write.
    static func run(_ request: AskLakeRequest, in lake: Lake) async throws -> AskLakeResponse {
        // Reading gets half of the time, and the rest is for the replaced rows and the uploads.
        let time = lake.runner.next(Int64(min(request.timeoutMs, Lake.firstWriteTimeoutMs)) / 2)
        do {
            return try await lake.jobs.withPermit(isUrgent: request.order.isUrgent) {
                let columns = try TableColumns(text: request.order.columns)
                let schemas = TableSchemas(of: request.topicId, for: columns, in: lake)
                return try await WriteJob(
                    request, columns, schemas, schemas.keys(), in: lake, until: time.upperBound
                ).run()
            }
        } catch let error as LakeError {
            lake.forgetObjects(of: request.topicId)
            return AskLakeResponse(error)
        }
    }

    private init(
        _ request: AskLakeRequest, _ columns: TableColumns, _ schemas: TableSchemas,
        _ keys: PrimaryKeyResolver, in lake: Lake, until end: Instant
    ) throws(LakeError) {
        let order = request.order
        let now = lake.now
        guard now < end else {
            throw .transient("broker \(lake.broker.nodeID) is busy with other tables")
        }
        guard
            request.deletionsRevision <= lake.broker.image.topics[request.topicId]?.deletedRows
                .revision ?? 0
        else { throw .transient("broker \(lake.broker.nodeID) has not seen its deleted rows") }
        guard let json = JSON(reading: order.spec),
            let spec = try? PartitionSpec(json: json, fields: columns.fields)
        else {
            throw .permanent("broker \(lake.broker.nodeID) does not understand the table's columns")
        }
        if lake.broker.image.topics[request.topicId]?.partition(0)?.leader != lake.broker.nodeID {
            try lake.store.checkShared(
                order.location, by: lake.broker.nodeID)
            expiry = now.advanced(byMilliseconds: Int64(request.timeoutMs) + 1000)
        } else {
            expiry = nil
        }
        let modes = try ColumnModes(key: order.keyMode, value: order.valueMode)
        let destination = try NewFiles(
            at: order.location, instant: Timestamp(rawValue: order.instantMs), in: lake)
        if request.question == LakeOperation.upsert.rawValue {
            files = try UpsertFiles(order, of: request.topicId, columns, spec, keys, destination)
        } else {
            files = RoundFiles(columns.fields, spec, destination)
        }
        self.spec = spec
        writer = RowWriter(columns, modes: modes, schemas.supplier)
        page = HeldMemory(in: lake.context.memory)
        self.request = request
        self.lake = lake
        time = now..<end
        self.schemas = schemas
    }

    private func run() async throws -> AskLakeResponse {
        try await (files as? UpsertFiles)?.prepareFilling(from: schemas)
        for partition in request.partitions {
            response.partitions.append(
                try await partition.takesOverRows ? takeOverRows(of: partition) : write(partition))
            do {
                try await complete { try files.settle() }
            } catch let error as LakeError where !error.isRetriable {
                // The committer tries the other partitions again, which do not need this one's files.
                lake.forgetObjects(of: request.topicId)
                var failure = AskLakeResponse(error)
                failure.partitions = [PartitionReport(of: partition)]
                return failure
            }
            guard !isOver else { break }
            try await lake.runner.yield()
        }
        try await complete { try files.uploadNext() }
        response.partitions += request.partitions[response.partitions.count...].map {
            PartitionReport(of: $0)
        }
        (files as? UpsertFiles)?.report(to: &response)
        let known: [PartitionSpec] = (files as? UpsertFiles)?.knownSpecs ?? []
        response.files = DataFile.bytes(of: files.uploaded, spec: spec, known: known)
        response.removedFiles = DataFile.bytes(of: files.removed, spec: spec, known: known)
        return response
    }

    /// Repeats a step until it returns false, and deletes the uploaded files if it fails or nobody waits for them.
    private func complete(_ step: () throws -> Bool) async throws {
        do {
            while try step() {
                if let expiry, lake.now >= expiry {
                    throw LakeError.transient("its order has expired")
                }
                try await lake.runner.yield()
            }
        } catch let error as LakeError {
            lake.store.discard(files.uploaded, at: request.order.location)
            throw error
        }
    }

    /// Moves rows from a child's parent; when none is left, the table goes on behind the child's copies.
    private func takeOverRows(of partition: PartitionRequest) async throws -> PartitionReport {
        guard let upserts = files as? UpsertFiles else { return PartitionReport(of: partition) }
        var moved: MovedRows = try upserts.rows(movingTo: partition.index)
        try await complete { try upserts.move(&moved) }
        guard moved.isComplete else { return PartitionReport(of: partition) }
        var report: PartitionReport = try await write(partition)
        report.isAtEnd = false
        return report
    }

    /// Adds the records of a partition to the files; an error of the partition alone goes into its report.
    private func write(_ partition: PartitionRequest) async throws -> PartitionReport {
        var isAtEnd = false
        var fault: LakeError?
        do {
            isAtEnd = try await readPages(of: partition)
        } catch let error as LakeError {
            lake.forgetObjects(of: request.topicId)
            fault = error
        }
        if let failure = files.fault { throw failure }
        var report = records.take()?.report ?? PartitionReport(of: partition)
        report.isAtEnd = isAtEnd
        report.fault = fault
        return report
    }

    /// Returns whether it has reached the partition's end.
    private func readPages(of partition: PartitionRequest) async throws -> Bool {
        while try !partition.takesOverRows && files.prepare(partition.index) {
            guard lake.now < time.upperBound else {
                throw LakeError.transient("the index of its keys is being built")
            }
            try await lake.runner.yield()
        }
        while true {
            let outcome = try read(partition)
            guard files.fault == nil else { return false }
            switch (outcome, obstacle) {
            case (.more, _) where !isOver: try await lake.runner.yield()
            case (.loading, _) where !isOver:
                try await lake.runner.backOff(since: time.lowerBound)
            case (.stopped, let missing as MissingColumns):
                report(missing.use)
                reportLaterSchemas(of: partition)
                return false
            case (.stopped, let error?): try await schemas.recover(from: error)
            default: return outcome == .end
            }
        }
    }

    private func report(_ use: SchemaUse) {
        if reported.insert(use).inserted { response.neededSchemas += use.pieces }
    }

    /// Looks one page ahead, so that event types that take turns do not need a round each.
    private func reportLaterSchemas(of partition: PartitionRequest) {
        var ahead = records
        _ = try? ahead?.read(holding: { page.byteCount = $0 }) { record, batch in
            do {
                try writer.prepare(
                    record, at: RowOrigin(of: record, in: batch, partition: partition.index))
            } catch {
                guard let missing = error as? MissingColumns else { return false }
                report(missing.use)
            }
            return response.neededSchemas.count < Self.maxNeededSchemas
        }
        page.byteCount = 0
    }

    /// Whether the round should end early; the next one goes on.
    private var isOver: Bool {
        let now = lake.now
        return files.isFull || now >= time.upperBound
            || now.milliseconds(since: time.lowerBound) >= Self.timeSliceMs && lake.jobs.hasWaiters
    }

    private func read(_ partition: PartitionRequest) throws(LakeError) -> CommittedRecords.Outcome {
        var records =
            if let records { records } else {
                try CommittedRecords(resuming: partition, of: request.topicId, on: lake.broker)
            }
        defer {
            self.records = records
            page.byteCount = 0
            files.noteMemory()
        }
        return try records.read(holding: { page.byteCount = $0 }) { record, batch in
            obstacle = nil
            return !partition.takesOverRows
                && take(record, at: RowOrigin(of: record, in: batch, partition: partition.index))
        }
    }

    private func take(_ record: borrowing Record, at place: RowOrigin) -> Bool {
        do { try writer.prepare(record, at: place) } catch {
            obstacle = error
            return false
        }
        guard let isGood = files.append(record, at: place, with: &writer) else {
            obstacle = nil
            return false
        }
        if !isGood { response.badRecords += 1 }
        return true
    }
}
