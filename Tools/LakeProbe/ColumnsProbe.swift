import Bytes
import Encoding
import Fields
import KafkaProtocol
import LakeColumns
import Parquet
import SchemaCore
import SchemaFormats
import Syscalls

/// Turns a file of record batches into one Parquet file, whose columns have evolved for all the records.
///
/// A question has the paths `batches` and `file`, the modes `key` and `value`, and `schemas`, each with `type` and
/// `schema`. Their ids count from 1, and the last is the newest. The `mapping` is 2 unless it is given. The answer has
/// the count of `bad` records, and the `seconds` of CPU from the batches in memory to the file.
final class ColumnsProbe: TableSupplier {
    private let modes: ColumnModes
    private let schemas: [any Schema]
    private let batches: [UInt8]
    private var columns: TableColumns

    static func answer(_ question: JSON) throws -> JSON {
        let probe = try ColumnsProbe(question)
        try probe.evolve()
        let start = Process.processorTime()
        let bad = try probe.write(to: question["file"]?.string ?? "")
        let seconds = Double(Process.processorTime() - start) / 1e9
        return .object([("bad", JSON(bad)), ("seconds", .double(seconds))])
    }

    private init(_ question: JSON) throws {
        func mode(_ name: String) -> ColumnMode {
            question[name]?.string.flatMap(ColumnMode.init) ?? .auto
        }
        modes = ColumnModes(key: mode("key"), value: mode("value"))
        columns = TableColumns(mapping: Int(question["mapping"]?.integer ?? 2))
        schemas = try (question["schemas"]?.items ?? []).map { item in
            let type = item["type"]?.string.flatMap(SchemaType.init) ?? .avro
            return try type.parse(item["schema"]?.string ?? "", references: [])
        }
        batches = try FileSystem.contents(of: question["batches"]?.string ?? "")
    }

    /// The columns go through their JSON after each step, as they do between brokers.
    private func evolve() throws {
        var evolved = columns
        evolved.evolve(for: modes)
        var writer = RowWriter(evolved, modes: modes) { _ in self }
        try forEachRecord { record, place in
            while let use = prepare(record, at: place, &writer) {
                let before = evolved
                try? evolved.evolve(for: use, by: self)
                precondition(evolved != before, "the writer asks for columns in vain")
                precondition(TableColumns(evolved.json) == evolved, "the JSON loses something")
                writer = RowWriter(evolved, modes: modes) { _ in self }
            }
        }
        columns = evolved
    }

    private func write(to path: String) throws -> Int {
        let file = try FileDescriptor.open(path, [.write, .create, .truncate])
        var writer = RowWriter(columns, modes: modes) { _ in self }
        var rows = RowGroup(fields: columns.fields)
        var parquet = ParquetWriter(fields: columns.fields)
        var bad: Int = 0
        var failure: (any Error)? = nil
        try forEachRecord { record, place in
            precondition(
                prepare(record, at: place, &writer) == nil, "a later schema has taken a column away"
            )
            _ = writer.value(ofField: 4, in: record, at: place)
            if !writer.append(record, at: place, to: &rows) { bad += 1 }
            guard rows.isFull else { return }
            do {
                try parquet.write(&rows) { try file.write($0) }
            } catch {
                failure = error
            }
        }
        if let failure { throw failure }
        try parquet.write(&rows) { try file.write($0) }
        _ = try parquet.finish { try file.write($0) }
        return bad
    }

    private func prepare(_ record: borrowing Record, at place: RowOrigin, _ writer: inout RowWriter)
        -> SchemaUse?
    {
        do { try writer.prepare(record, at: place) } catch {
            return (error as? MissingColumns)?.use
        }
        return nil
    }

    /// A GUID is the id with zeros before it.
    func schema(_ identifier: SchemaIdentifier, mustBelong: Bool) -> SchemaLookup {
        let id = Int(identifier.text.filter { $0 != "-" }) ?? 0
        guard schemas.indices.contains(id - 1) else { return .missing(reason: "no such schema") }
        return .found(schemas[id - 1], id: Int32(id))
    }

    func belongsToTopic(_ identifier: SchemaIdentifier, recordName: String?) -> Bool { true }

    /// The schemas need not be related.
    func lineage(of identifier: SchemaIdentifier, recordName: String?) -> Lineage? { nil }

    func versions() -> [SubjectVersion] { schemas.enumerated().map { ($1, Int32($0 + 1), 0) } }

    private func forEachRecord(_ body: (borrowing Record, RowOrigin) -> Void) throws {
        let all = batches
        var position = 0
        while position < batches.count {
            let rest = unsafe all.span.bytes.extracting(droppingFirst: position)
            let batch = try RecordBatch(atFrontOf: rest)
            let offset = batch.header.baseOffset.rawValue
            let time = batch.header.baseTimestamp
            try batch.forEachRecord { record in
                let place = RowOrigin(
                    partition: 3, leaderEpoch: 7, offset: offset + Int64(record.offsetDelta),
                    timestamp: time + record.timestampDelta)
                body(record, place)
                return true
            }
            position += batch.bytes.byteCount
        }
    }
}
