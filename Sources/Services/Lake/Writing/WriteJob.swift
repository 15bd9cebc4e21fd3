import ClusterBroker
import ClusterMetadata
import Encoding
import Iceberg
import KafkaMessages
import KafkaProtocol
import LakeColumns
import Parquet
import SchemaFormats
import Syscalls

/// Step 2 of a round: a leader turns its records into files, in the order of partition and offset.
///
/// Each step reads one page. They follow each other, so only one thread uses the job at a time.
final class WriteJob: @unchecked Sendable {
    private let request: AskLakeRequest
    private let lake: Lake
    private let time: Range<Instant>
    /// When a committer on another broker no longer waits for it.
    private let expiry: Instant?
    private let done: Reply
    private let topic: String
    private let modes: ColumnModes
    private let spec: PartitionSpec
    private let files: any RoundOutput
    private let page: HeldMemory
    private var writer: RowWriter
    /// Nil until a record has named a schema.
    private var schemas: Result<TableSchemas, LakeFault>?
    /// The partition behind those that the response has.
    private var records: CommittedRecords?
    private var response = AskLakeResponse()
    /// Why the last record was not taken; nil if the round had no room.
    private var obstacle: Obstacle?

    /// A job that others wait for ends after this time.
    private static let shareMs: Int64 = 2000

    /// Carries out an order when it has its turn; any thread may call it.
    static func begin(_ request: AskLakeRequest, in lake: Lake, _ done: @escaping Reply) {
        // The rest of the time is for the replaced rows and the uploads.
        let time = lake.work.next(Int64(min(request.timeoutMs, Lake.orderMs)) / 2)
        let finish: Reply = { response in
            lake.jobs.end()
            done(response)
        }
        lake.jobs.take(isUrgent: request.order.isUrgent) {
            do throws(LakeFault) {
                try WriteJob(request, in: lake, until: time.upperBound, finish).step()
            } catch {
                finish(AskLakeResponse(error))
            }
        }
    }

    private init(
        _ request: AskLakeRequest, in lake: Lake, until end: Instant, _ done: @escaping Reply
    ) throws(LakeFault) {
        let (order, now) = (request.order, lake.work.now)
        guard now < end else {
            throw .passing("broker \(lake.broker.nodeID) is busy with other tables")
        }
        guard let columns = JSON(reading: order.columns).flatMap({ TableColumns($0) }),
            let json = JSON(reading: order.spec),
            let spec = try? PartitionSpec(json: json, fields: columns.fields)
        else {
            throw .lasting("broker \(lake.broker.nodeID) does not understand the table's columns")
        }
        if lake.broker.image.topics[request.topicId]?.partition(0)?.leader != lake.broker.nodeID {
            try lake.store.checkShared(order.location, by: lake.broker.nodeID)
            expiry = now.advanced(byMilliseconds: Int64(request.timeoutMs) + 1000)
        } else {
            expiry = nil
        }
        modes = try ColumnModes(key: order.keyMode, value: order.valueMode)
        let destination = try NewFiles(
            at: order.location, instant: Timestamp(rawValue: order.instantMs), in: lake)
        if request.question == LakeQuestion.upsert.rawValue {
            files = try UpsertFiles(order, columns, destination)
        } else {
            files = RoundFiles(columns.fields, spec, destination)
        }
        self.spec = spec
        writer = RowWriter(columns, modes: modes)
        page = HeldMemory(in: lake.work.memory)
        (self.request, self.lake, self.done) = (request, lake, done)
        (time, topic) = (now..<end, request.table)
    }

    private func step() {
        guard response.partitions.count < request.partitions.count else { return finish() }
        let order = request.partitions[response.partitions.count]
        var outcome = CommittedRecords.Outcome.end
        var fault: LakeFault?
        do throws(LakeFault) {
            if records == nil, try files.prepare(order.index) {
                guard lake.work.now < time.upperBound else {
                    throw .passing("the index of its keys is being built")
                }
                return lake.work.run { [self] in step() }
            }
            outcome = try read(order)
        } catch {
            fault = error
        }
        if let failure = files.fault { return done(AskLakeResponse(failure)) }
        switch (outcome, obstacle, schemas) {
        case (.more, _, _) where !isOver: return lake.work.run { [self] in step() }
        case (.loading, _, _) where !isOver:
            return lake.work.retry(since: time.lowerBound) { [self] in step() }
        case (.stopped, .needsSchema?, nil):
            return TableSchemas.fetch(of: topic, modes, with: lake.work) { [self] in
                schemas = $0
                step()
            }
        case (.stopped, .needsSchema?, .failure(let error)?): fault = error
        case (.stopped, .needsColumns(let use)?, _):
            let text = use.json.text
            if !response.neededSchemas.contains(text) { response.neededSchemas.append(text) }
        default: break
        }
        var report = records?.report ?? PartitionReport(of: order)
        (report.isAtEnd, report.fault) = (outcome == .end && fault == nil, fault)
        response.partitions.append(report)
        records = nil
        settle()
    }

    private func settle() {
        if let expiry, lake.work.now >= expiry { return fail(.passing("its order has expired")) }
        do throws(LakeFault) {
            if try files.settle() { return lake.work.run { [self] in settle() } }
        } catch {
            return fail(error)
        }
        if isOver { finish() } else { lake.work.run { [self] in step() } }
    }

    /// Whether the round should end early; the next one goes on.
    private var isOver: Bool {
        let now = lake.work.now
        return files.isFull || now >= time.upperBound
            || now.milliseconds(since: time.lowerBound) >= Self.shareMs && lake.jobs.isWanted
    }

    private func read(_ order: PartitionOrder) throws(LakeFault) -> CommittedRecords.Outcome {
        var records =
            if let records { records } else {
                try CommittedRecords(behind: order, of: request.topicId, on: lake.broker)
            }
        defer {
            (self.records, page.byteCount) = (records, 0)
            files.noteMemory()
        }
        return try records.read(holding: { page.byteCount = $0 }) { record, batch in
            let place = RowPlace(
                partition: order.index, leaderEpoch: batch.leaderEpoch.rawValue,
                offset: batch.baseOffset.advanced(by: record.offsetDelta).rawValue,
                timestamp: batch.timestamp(ofDelta: record.timestampDelta))
            return take(record, at: place)
        }
    }

    private func take(_ record: borrowing Record, at place: RowPlace) -> Bool {
        while let found = writer.prepare(record) {
            guard case .needsSchema(let part, let identifier) = found,
                case .success(let schemas)? = schemas
            else {
                obstacle = found
                return false
            }
            writer.learn(schemas.answer(identifier, for: part), of: identifier, for: part)
        }
        guard let isGood = files.append(record, at: place, with: &writer) else {
            obstacle = nil
            return false
        }
        if !isGood { response.badRecords += 1 }
        return true
    }

    /// Uploads one file in each step.
    private func finish() {
        do throws(LakeFault) {
            if try files.uploadNext() { return lake.work.run { [self] in finish() } }
        } catch {
            return fail(error)
        }
        response.partitions += request.partitions[response.partitions.count...].map {
            PartitionReport(of: $0)
        }
        response.files = DataFile.bytes(of: files.uploaded, spec: spec)
        response.removedFiles = DataFile.bytes(of: files.removed, spec: spec)
        done(response)
    }

    private func fail(_ fault: LakeFault) {
        lake.store.discard(files.uploaded, at: request.order.location)
        done(AskLakeResponse(fault))
    }
}
