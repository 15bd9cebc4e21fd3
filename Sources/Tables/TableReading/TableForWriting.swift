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
import RecordText
import RowPages
import SchemaClient
import SchemaFormats
import ServiceMessages
import TableWriting

/// Shows a `TableWriter` the columns, keys and stored rows that a reader of the table has.
struct TableForWriting: WritableTable {
    private let table: OpenTable

    private static let fetchBytes: Int = 256 << 10

    init(_ table: OpenTable) throws {
        self.table = table
        try table.loadColumns()
        // Only records tell the columns of Connect's JSON.
        guard table.columns[.value].isEmpty else { return }
        _ = try TableSample(of: table, table.logRanges())
    }

    var name: String { table.topic.name }
    var topicID: Uuid { table.topic.id }
    var versions: TableVersions? { table.versions }
    var configuration: TopicConfiguration { table.configuration }
    var columns: TableColumns { table.columns }
    var modes: ColumnModes { table.modes }
    var hasMasks: Bool { !table.masks.isEmpty }
    var valueColumns: [Column] { table.valueColumns }
    var keyColumns: [(name: String, column: Column)] { table.keyColumns }
    var twinColumns: [Column] { table.twins.map(\.value) }

    func supplier(of part: RecordPart) -> SubjectSupplier { table.supplier(of: part) }

    func newestSchema(of part: RecordPart) throws -> CompiledSchema? {
        try table.newestSchema(of: part)
    }

    func destinations(of keys: [[JSON]]) throws -> (
        all: [[KeyPlacer.Destination]], warning: String?
    ) {
        let router: KeyRouter = try KeyRouter(table)
        if let doubt = router.warning { throw TableReadError(.conflict, doubt) }
        let all: [[KeyPlacer.Destination]] = try router.destinations(of: keys, by: table.keyNames)
        return (all, router.warning(about: all))
    }

    func keyPlan() throws -> (plan: KeyPlan, placer: KeyPlacer)? { try KeyRouter(table).plan() }

    func positions(of keys: [[JSON]]) throws -> [[RowPosition]] {
        guard table.hasIndex else {
            throw TableReadError(
                .conflict,
                "changing some columns by the key needs an index, and topic \(name) has none",
                advice:
                    "Run `strom config set --topic \(name) strom.index=key`, or give the row's partition and offset."
            )
        }
        // The answer would tell whether a masked key exists.
        guard try !MaskedColumns(of: table).ids.contains(RecordColumn.key.id) else {
            throw TableReadError(
                .masked, "strom.api.masked.fields applies to the keys of topic \(name)")
        }
        return try KeyRouter(table).positions(of: keys).map { found in
            found.map { RowPosition(partition: Int32($0.partition), offset: $0.offset) }
        }
    }

    func rows(at positions: Set<RowPosition>) throws -> [RowPosition: StoredRecord] {
        var found: [RowPosition: StoredRecord] = [:]
        guard !positions.isEmpty else { return found }
        let logs: [Range<Offset>] = try table.logRanges()
        for (partition, own) in Dictionary(grouping: positions, by: \.partition)
        where partition < logs.count {
            let log: Range<Offset> = logs[Int(partition)]
            let offsets: [Int64] = own.map(\.offset).sorted()
            func keep(
                _ offset: Int64, _ key: [UInt8]?, _ value: [UInt8]?, _ headers: Headers,
                _ timeMs: Int64, _ fields: JSON?
            ) throws {
                var record: ProducedRecord = ProducedRecord(
                    key: key, value: value, headers: headers)
                record.partition = partition
                record.timestamp = timeMs
                // The record is held beside its changed copy.
                try table.call.hold(3 * (record.byteCount + (fields?.text.utf8.count ?? 0)))
                found[RowPosition(partition: partition, offset: offset)] = StoredRecord(
                    record, fields: fields)
            }
            try readLog(
                offsets.filter { log.contains(Offset(rawValue: $0)) }, of: partition,
                before: log.upperBound, keep)
            try readLake(
                offsets.filter { $0 < log.lowerBound.rawValue }, of: partition,
                before: log.lowerBound, keep)
        }
        return found
    }

    func stableEnds() throws -> [Offset] { try table.logRanges().map(\.upperBound) }

    func replaced(among rows: [RowPosition: StoredRecord], below ends: [Offset]) throws -> Set<
        RowPosition
    > {
        let keyed: [(position: RowPosition, key: [UInt8])] = rows.compactMap { position, row in
            row.record.key.map { (position, $0) }
        }
        var replaced: Set<RowPosition> = []
        guard table.hasIndex else {
            for (partition, own) in Dictionary(grouping: keyed.map(\.position), by: \.partition) {
                let end: Offset = ends.dropFirst(Int(partition)).first ?? .zero
                let offsets: [Int64] = own.map(\.offset).filter { $0 < end.rawValue }.sorted()
                var request: PageRequest = PageRequest(partition: partition)
                request.end = end
                for offset in try PartitionRows(table, request).replaced(among: offsets) {
                    replaced.insert(RowPosition(partition: partition, offset: offset))
                }
            }
            return replaced
        }
        for start in stride(from: 0, to: keyed.count, by: LookUpKeysRequest.maxKeys) {
            let wanted = keyed.enumerated().dropFirst(start).prefix(LookUpKeysRequest.maxKeys).map {
                (offset: $0.offset, element: [JSON.string(Base64.text($0.element.key))])
            }
            try KeyFinder(in: table).findAtLeaders(wanted, by: ["__key"]) { index, found in
                let own: RowPosition = keyed[index].position
                if found.hits.contains(where: {
                    $0.partition == own.partition && $0.offset > own.offset
                }) {
                    replaced.insert(own)
                }
            }
        }
        return replaced
    }

    private typealias Headers = [(name: String, value: [UInt8]?)]
    /// Takes a row's offset, key, value, headers and timestamp, and its fields if the value is missing.
    private typealias Keep = (Int64, [UInt8]?, [UInt8]?, Headers, Int64, JSON?) throws -> Void

    private func readLog(_ offsets: [Int64], of partition: Int32, before end: Offset, _ keep: Keep)
        throws
    {
        var rest: ArraySlice<Int64> = offsets[...]
        while let first = rest.first.map({ Offset(rawValue: $0) }) {
            try table.call.proceed()
            let fetched: FetchedRecords = try table.fetch(
                partition, from: first, maxBytes: Self.fetchBytes, waitingMs: 1000)
            let next: Offset = try table.read(fetched, in: first..<end, of: partition) {
                place, record in
                rest = rest.drop { $0 < place.offset }
                guard rest.first == place.offset, let value = record.value?.array else {
                    return !rest.isEmpty
                }
                var headers: Headers = []
                record.forEachHeader { headers.append(($0.name.string, $0.value?.array)) }
                try keep(place.offset, record.key?.array, value, headers, place.timestamp, nil)
                return true
            }
            rest = rest.drop { $0 < max(next.rawValue, first.rawValue + 1) }
        }
    }

    private func readLake(
        _ offsets: [Int64], of partition: Int32, before logStart: Offset, _ keep: Keep
    ) throws {
        guard var next = offsets.first, let last = offsets.last,
            try table.olderRows(of: partition, before: logStart) != nil,
            let snapshot = try table.snapshot()
        else { return }
        try table.loadColumns(likeSnapshot: true)
        let wanted: Set<Int64> = Set(offsets)
        let fields: [Field] = table.columns.fields
        while next <= last {
            let rows: RowGroup = try table.storedRows(of: snapshot) { rows in
                next = try snapshot.read(
                    next..<last + 1, of: partition, maxBytes: RowPage.usualBytes,
                    only: wanted.contains, into: &rows
                ).next
            }
            var cursor: RowCursor = RowCursor(fields: fields)
            for _ in 0..<rows.rowCount {
                let values: [RowValue] = cursor.next(in: rows)
                func own(_ column: RecordColumn) -> RowValue {
                    fields.lastIndex { $0.id == column.id }.map { values[$0] } ?? .null
                }
                let headers: Headers = own(.headers).parts.map {
                    (String(decoding: $0.parts[0].bytes ?? [], as: UTF8.self), $0.parts[1].bytes)
                }
                let members: JSON = .object(
                    RowValue.group(values).members(in: table.columns[.value]))
                // A topic without a schema has no other column of the value, and an update replaces its one.
                let hasFields: Bool = own(.value) == .null && table.modes.value.usesSchemas
                try keep(
                    own(.offset).integer ?? -1, own(.key).bytes, own(.value).bytes, headers,
                    (own(.timestamp).integer ?? -1000) / 1000,
                    hasFields ? try JSON.read(Array(members.text.utf8), numbers: .exact) : nil)
            }
        }
    }
}
