import Bytes
import ClusterMetadata
import Configuration
import Encoding
import Fields
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyedTables
import LakeColumns
import Parquet
import SchemaClient
import SchemaCore
import SchemaFormats
import SchemaRegistry
import ServiceMessages
import Spooling
import StorageSimulation
import Syscalls
import TableReading
import Telemetry

/// A broker that serves a ``MemoryTopic``, with caches of its own; it has no key index.
final class MemorySource: TableSource, TableCaller {
    private struct NoIndex: Error {}

    let columns: ColumnsCache
    let plans: PlanPool
    let scans: ScanCache
    let (user, mayWait, isAbandoned) = ("user", true, false)
    let (comparisonBytes, wallTime) = (1 << 20, Timestamp(rawValue: 0))
    let pauseOfRows: String? = nil
    let (inputName, listeners): (String?, [JSON]) = (nil, [])
    var masks: [[String]] = []
    var modes = ColumnModes(key: .bytes, value: .bytes)
    /// How many plans readers have begun.
    private(set) var planCount = 0
    private var schemas = Registry(clusterID: "cluster")
    private var revision = 0
    /// How often a reader has taken rows from the lake table.
    fileprivate(set) var lakeReadCount = 0
    fileprivate let topic: MemoryTopic
    private let disk = SimulatedDisk(seed: 0)

    fileprivate static let modes = ColumnModes(key: .bytes, value: .bytes)

    init(of topic: MemoryTopic) {
        let ledger = MemoryLedger(ceiling: 1 << 30)
        columns = ColumnsCache(ledger.openAccount("columns"))
        plans = PlanPool(ledger.openAccount("plans"), ledger)
        scans = ScanCache(ledger.openAccount("scans"), ledger)
        self.topic = topic
    }

    /// Opens the topic as it is now, for a request that wants only the offsets of the rows.
    func reader(topicID: String? = nil) throws -> TableReader {
        let pointer = LakeTable.Pointer(
            location: "", version: Int64(topic.lake.count), metadataKey: "",
            positions: topic.lake[topic.lake.count - 1].map {
                LakeTable.Position(nextOffset: Offset(rawValue: $0.position))
            }, shape: TableShape(upsertWith: []))
        return try TableReader(
            of: (
                topic.image, topic.overrides, topic.configuration,
                modes,
                LakeTable(id: topic.id, of: topic.id, called: "t", pointer), true
            ), RowQuery(columns: "__offset"), topicID: topicID, readsPartition: true, from: self)
    }

    var caller: any TableCaller { self }
    func proceed() {}
    func requireThread() {}
    func hold(_: Int) {}
    func charge(read: Int) {}
    func newSpool() -> Spool { Spool(on: disk, name: "spool") }
    func topicID() -> Uuid { topic.id }
    func leaders() -> any TableLeaders { MemoryLeaders(topic) }
    func snapshot(of: LakeTable, isImpatient: Bool) -> (any LakeSnapshot)? { MemorySnapshot(self) }

    /// Returns at most four offsets, so that a partition takes many pages.
    func fetch(
        _ partition: Int32, from offset: Offset, maxBytes: Int, maxWaitMs: Int32,
        reusing: SpareFrame?, passing: PassedTransactions?, admits: @escaping (Int) -> Bool
    ) throws -> FetchedRecords {
        let own = topic.partitions[Int(partition)]
        guard own.range.lowerBound...own.range.upperBound ~= offset.rawValue else {
            throw ClientError.refused(.offsetOutOfRange, subject: "t", message: nil)
        }
        let range = (offset.rawValue..<offset.rawValue + 4).clamped(to: own.range)
        return FetchedRecords(own.log, in: range, of: partition)
    }

    func describe(_ partition: Int32, withWrites: Bool) -> DescribeTableResponse.Partitions {
        var entry = DescribeTableResponse.Partitions()
        entry.index = partition
        entry.compactedOffset = topic.partitions[Int(partition)].compactedEnd
        entry.purgedOffset = topic.partitions[Int(partition)].purgedEnd
        return entry
    }

    func describe(at: Int32, withWrites: Bool) -> DescribeTableResponse {
        var response = DescribeTableResponse()
        response.partitions = topic.partitions.indices.map {
            describe(Int32($0), withWrites: false)
        }
        return response
    }

    func suspend(
        fetching: Int32, from: Offset, maxBytes: Int, maxWaitMs: Int32,
        resume: @escaping (PendingFetch) throws -> PartitionPage
    ) {}

    func sharedEnd(of: Int32, before end: Offset, in: LogVersion) -> Offset { end }

    func ask(_: LookUpKeysRequest, in: Int32) throws -> LookUpKeysResponse { throw NoIndex() }

    func askLeaders(_: LookUpKeysRequest, partitioner: KeyPartitioner?) throws
        -> [LookUpKeysResponse]
    { throw NoIndex() }

    func registry(mayLag: Bool) -> (schemas: RecordSchemas, revision: Int) {
        (RecordSchemas(SchemaCache()) { [schemas] in $0(schemas) }, revision)
    }

    /// Adds a version with optional fields of these names.
    func register(_ names: [String], under subject: String) {
        let fields = names.map { #"{"name":"\#($0)","type":["null","int"],"default":null}"# }
        let text = #"{"type":"record","name":"R","fields":[\#(fields.joined(separator: ","))]}"#
        let request = RegistryRequest(
            method: "POST", segments: ["subjects", subject, "versions"], query: [],
            body: Array(#"{"schema":\#(JSON.string(text).text)}"#.utf8))
        for record in schemas.decide(request, allowing: { _ in true }).batches.joined() {
            _ = schemas.apply(record, at: Int64(revision))
            revision += 1
        }
    }

    func connect(
        _ supplier: SubjectSupplier, for part: RecordPart, to registry: RecordSchemas, mapping: Int
    ) {
        if part == .value { planCount += 1 }
        supplier.schemas = .success(PartSchemas(part, of: "t", .topicName, registry.catalog))
    }

    func lineages(ofSchemas: [Int32], _: PartSchemas) -> [[CompiledSchema]]? { [] }
    func note(_: KeyStatistics) {}
    func warningOfKeys(recounts: Bool) -> String? { nil }

    func keyForms(needsAudit: Bool, sample: () throws -> Void) -> (
        forms: KeyForms, isComplete: Bool
    ) { (KeyForms(), true) }
}

private final class MemoryLeaders: TableLeaders {
    private let topic: MemoryTopic

    init(_ topic: MemoryTopic) { self.topic = topic }

    var id: Uuid { topic.id }
    var partitions: Range<Int32> { 0..<Int32(topic.partitions.count) }
    var leaders: PartitionValues<Int32> { .init(count: partitions.count) { _ in 1 } }
    var versions: PartitionValues<LogVersion> { .init(count: partitions.count) { _ in .unknown } }

    func require(_ partition: Int32) { precondition(partitions ~= partition) }

    func stableRanges(of chosen: [Int32]?) -> [Range<Offset>] {
        (chosen ?? Array(partitions)).map {
            let range = topic.partitions[Int($0)].range
            return Offset(rawValue: range.lowerBound)..<Offset(rawValue: range.upperBound)
        }
    }

    func offsets(_: OffsetQuery, of: [Int32], _: IsolationLevel)
        -> [Int32: Result<Offset, ClientError>]
    { [:] }
}

private final class MemorySnapshot: LakeSnapshot {
    let columns: TableColumns? = TableColumns(mapping: 2, isUpsert: true)
    let (hasLostOffsets, hasUnsettledLosses, mayLackRows) = (false, false, false)
    var reserve: (Int) throws -> Void = { _ in }
    var deletedRows = OffsetRuns()
    let deletionsRevision: Int64 = 0
    private let source: MemorySource
    /// The last one is read.
    private var versions: [[MemoryTopic.Stored]]

    init(_ source: MemorySource) {
        self.source = source
        versions = source.topic.lake
    }

    private func entries(_ range: Range<Int64>, of partition: Int32) -> [MemoryTopic.Entry] {
        versions[versions.count - 1][Int(partition)].rows.values.filter { range ~= $0.offset }
            .sorted { $0.offset < $1.offset }
    }

    func offsets(of: Int32, since: Int64) -> Range<Int64>? { nil }

    func offsets(inFilesThat: (any FileStatistics) -> Bool) -> [Int32: RangeSet<Int64>]? { nil }

    /// Files keep their deleted rows, so any version counts.
    func upsertPosition(of partition: Int32, withRowsBelow offset: Int64) -> Int64? {
        let own = source.topic.lake.map { $0[Int(partition)] }
        return own.contains { $0.rows.values.contains { $0.offset < offset } }
            ? own.last?.position : nil
    }

    func rewind(before end: Int64, in partition: Int32) -> Int64? {
        while versions[versions.count - 1][Int(partition)].position > end { versions.removeLast() }
        return versions[versions.count - 1][Int(partition)].position
    }

    func readKeys(
        _ range: Range<Int64>, of partition: Int32, maxBytes: Int,
        _ take: (LakeOnlyKey) throws -> Void
    ) throws -> Int64 {
        let page = range.prefix(8)
        for entry in entries(page, of: partition) {
            try take(LakeOnlyKey(offset: entry.offset, timeMs: 0, key: [entry.key], header: nil))
        }
        return page.upperBound
    }

    func read(
        _ range: Range<Int64>, of partition: Int32, maxBytes: Int, only isWanted: (Int64) -> Bool,
        into rows: inout RowGroup
    ) throws -> (offsets: [Int64], next: Int64) {
        let page = range.prefix(8)
        let chosen = entries(page, of: partition).filter { isWanted($0.offset) }
        source.lakeReadCount += chosen.count
        var writer = RowWriter(columns ?? TableColumns(), modes: MemorySource.modes) { _ in
            SubjectSupplier()
        }
        _ = try FetchedRecords(chosen, in: page, of: partition).forEachRecord { found, record in
            let place = RowOrigin(
                partition: partition, leaderEpoch: 0, offset: found.offset.rawValue, timestamp: 0)
            try? writer.prepare(record, at: place)
            return writer.append(record, at: place, to: &rows)
        }
        return (chosen.map(\.offset), page.upperBound)
    }

    func fillDefaults(of: inout RowGroup, as: TableColumns, _: (RecordPart) -> any TableSupplier) {}
    func fillColumns(
        of: inout RowGroup, as: TableColumns, part: RecordPart, by: any Schema, id: Int32
    ) {}
}

extension FetchedRecords {
    /// One batch that covers the whole range, as compaction leaves it.
    fileprivate init(_ entries: [MemoryTopic.Entry], in range: Range<Int64>, of partition: Int32) {
        var builder = RecordBatchBuilder()
        for entry in entries where range ~= entry.offset {
            builder.append(
                timestamp: 0, key: [entry.key], value: entry.value.map { Array("\($0)".utf8) },
                offsetDelta: Int32(entry.offset - range.lowerBound))
        }
        builder.header.baseOffset = Offset(rawValue: range.lowerBound)
        builder.header.lastOffsetDelta = Int32(range.count - 1)
        let batch = range.isEmpty ? ByteBuffer() : builder.finish()
        self.init(
            copying: batch.bytes, of: "t", partition, from: Offset(rawValue: range.lowerBound))
    }
}
