import Bytes
import ClusterBroker
import ClusterMetadata
import Fields
import KafkaMessages
import KafkaProtocol
import LakeColumns
import Parquet
import SchemaFormats
import ServiceMessages

/// Compares the values of some rows with those that their records would get now.
///
/// It takes a stretch of offsets at a random place in each of some partitions, so repeated verifications cover more. A
/// cell counts only if both rows have a value, because a default, a later column or another mode may explain a null.
struct ValueSample {
    private let inspection: Inspection
    private let snapshot: TableSnapshot
    private let columns: TableColumns

    /// These bound the time that the sample adds to a verification.
    private static let maxPartitions: Int = 16
    private static let maxOffsets: Int64 = 1000

    /// Nil if there is nothing to compare.
    init?(_ inspection: Inspection) throws(LakeError) {
        guard inspection.topic != nil, inspection.table.history == nil else { return nil }
        self.inspection = inspection
        snapshot = try TableSnapshot(of: inspection.table, in: inspection.lake)
        guard let columns = snapshot.columns else { return nil }
        self.columns = columns
    }

    /// Counts the rows in the findings, and returns the place and the column of the first that differs.
    func run() async throws -> String? {
        guard let topic = inspection.topic else { return nil }
        let pointer: LakeTable.Pointer = inspection.table.pointer
        let luck: UInt64 = inspection.lake.context.newID().low >> 2
        let logs: [PartitionReport] = try await inspection.lake.listOffsets(
            of: topic, from: pointer)
        var first: String?
        for turn in 0..<min(logs.count, Self.maxPartitions) {
            let log: PartitionReport = logs[(Int(luck) + turn) % logs.count]
            let end: Int64 = pointer.position(log.index).nextOffset.rawValue
            let start: Int64 =
                log.startOffset + Int64(luck) % max(end - log.startOffset - Self.maxOffsets + 1, 1)
            guard start < end,
                let answer = try await inspection.ask(
                    .sample, start..<min(end, start + Self.maxOffsets), of: log.index, in: columns),
                !answer.response.files.isEmpty
            else { continue }
            let difference: String? = try compare(answer.response.files, of: log.index)
            first = first ?? difference
            try await inspection.nextStep()
        }
        return first
    }

    private var placeholders: [[UInt8]] {
        snapshot.metadata.earlierPlaceholders.union([columns.placeholder]).flatMap { setting in
            var earlier: TableColumns = columns
            earlier.placeholder = setting
            return earlier.placeholders
        }
    }

    private func compare(_ page: [UInt8], of partition: Int32) throws -> String? {
        var fresh = RowGroup(fields: columns.fields)
        try PackedRows(page: page).unpack(into: &fresh)
        let wanted: [RowID: [RowValue]] = values(
            of: fresh, without: columns.unwraps ? placeholders : [])
        let offsets: [Int64] = wanted.keys.map(\.offset)
        var stored = RowGroup(fields: columns.fields)
        _ = try snapshot.read(
            (offsets.min() ?? 0)..<(offsets.max() ?? -1) + 1, of: partition,
            maxBytes: inspection.lake.rowBytes, into: &stored)
        var first: String?
        for (id, row) in values(of: stored, without: []).sorted(by: {
            $0.key.offset < $1.key.offset
        }) {
            guard let other = wanted[id] else { continue }
            inspection.findings.sampledRows += 1
            guard
                let (field, _) = zip(columns.fields, zip(row, other)).first(where: {
                    $0.id != RecordColumn.error.id && $0.id != RecordColumn.schemaID.id
                        && $1.0.contradicts($1.1)
                })
            else { continue }
            inspection.findings.changedRows += 1
            first = first ?? "\(field.name) at \(partition):\(id.offset)"
        }
        return first
    }

    /// Leaves out the rows with one of these placeholders, which the table has completed.
    private func values(of rows: borrowing RowGroup, without placeholders: [[UInt8]]) -> [RowID:
        [RowValue]]
    {
        let fields: [Field] = columns.fields
        let epochLeaf: Int = columns[.value].leafCount + RecordColumn.leaderEpoch.rawValue
        let starts = RowStarts(of: rows)
        var cursor = RowCursor(fields: fields)
        var found: [RowID: [RowValue]] = [:]
        for (row, (epoch, offset)) in zip(
            rows.integers(of: epochLeaf), rows.integers(of: epochLeaf + 1)
        ).enumerated() {
            var values: [RowValue]? = cursor.next(in: rows)
            for leaf in 0..<epochLeaf - 1
            where rows.has(oneOf: placeholders, in: leaf, ofRow: row, starts) {
                values = nil
            }
            found[RowID(epoch: epoch, offset: offset)] = values
        }
        return found
    }
}

extension RowValue {
    /// Whether both have a value at some place, and these differ.
    fileprivate func contradicts(_ other: RowValue) -> Bool {
        switch (self, other) {
        case (.null, _), (_, .null): false
        case (.group(let own), .group(let others)):
            own.count != others.count || zip(own, others).contains { $0.contradicts($1) }
        case (.floating(let own), .floating(let number)):
            own != number && !(own.isNaN && number.isNaN)
        default: self != other
        }
    }
}
