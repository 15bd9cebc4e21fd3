import Configuration
import Iceberg
import LakeColumns
import Parquet

/// The statistics that a manifest has for a data file.
struct ListedFile: FileStatistics {
    let file: DataFile
    /// The parts of the file's partition spec.
    let parts: [PartitionSpec.Part]

    var rowCount: Int64 { file.rowCount }

    private func column(_ id: Int) -> DataFile.Column? { file.columns.first { $0.id == id } }

    func nullCount(ofField id: Int) -> Int64? { column(id)?.nullCount }

    func bounds(ofField id: Int, as type: ColumnType) -> (lower: Bound?, upper: Bound?) {
        guard let column = column(id), type != .float && type != .double || column.nanCount == 0
        else { return (nil, nil) }
        return (
            column.lowerBound.flatMap { Bound(singleValue: $0, as: type) },
            column.upperBound.flatMap { Bound(singleValue: $0, as: type) }
        )
    }

    /// It looks only at buckets and texts, because the bounds of a number or a time say more than its partition.
    func partitionAdmits(_ value: Bound, inField id: Int) -> Bool {
        zip(parts, file.partition).allSatisfy { part, own in
            guard part.source.id == id, own != nil else { return true }
            return switch (part.transform, value) {
            case (.bucket, _), (_, .bytes): part.value(for: value) == own
            default: true
            }
        }
    }
}
