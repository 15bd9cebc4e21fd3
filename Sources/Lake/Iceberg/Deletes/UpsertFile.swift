import Parquet

/// A data file of an upsert table, whose rows are of one partition of the topic.
package struct UpsertFile: Sendable {
    /// Without the statistics of its columns.
    package let data: DataFile
    package let deletes: DeleteFile?
    package let partition: Int32
    /// No row has an offset outside.
    package let offsets: ClosedRange<Int64>

    /// How many of its rows are not deleted.
    package var liveRowCount: Int64 { data.rowCount - (deletes?.entry.rowCount ?? 0) }
}

extension TableMetadata {
    /// The property with `upsert`, `changelog` or `binlog`; a table with a row for each record lacks it.
    package static let modeName: String = "strom.mode"

    /// Whether Strom deletes its rows; it then has no other writer.
    package var isUpsert: Bool { properties[Self.modeName] == "upsert" }
}

extension TableFolder {
    /// Strom's delete files in the current snapshot, by the URLs of their data files.
    package func deleteFiles(of table: TableMetadata) throws(TableError) -> [String: DeleteFile] {
        guard table.isUpsert else { return [:] }
        var files: [String: DeleteFile] = [:]
        try forEachEntry(of: table, hasData: false) { entry throws(TableError) in
            guard let file = DeleteFile(entry), files.updateValue(file, forKey: file.target) == nil
            else {
                throw .unreadable("\(entry.name) is not the one delete file of a data file")
            }
        }
        return files
    }

    /// The files of an upsert table, by partition and then the oldest first.
    package func upsertFiles(of table: TableMetadata) throws(TableError) -> [UpsertFile] {
        let deletes = try deleteFiles(of: table)
        let ids: [Int?] = ["__partition", "__offset"].map { name in
            table.fields.last { $0.name == name }?.id
        }
        var files: [UpsertFile] = []
        try forEachFile(of: table) { file throws(TableError) in
            guard let partitions = file.integers(in: ids[0]),
                let offsets = file.integers(in: ids[1]),
                partitions.lowerBound == partitions.upperBound
            else { throw .unreadable("\(file.name) does not have the rows of one partition") }
            var data = file
            data.columns = []
            files.append(
                UpsertFile(
                    data: data, deletes: deletes[table.url(of: file.name)],
                    partition: Int32(clamping: partitions.lowerBound), offsets: offsets))
        }
        return files.sorted {
            ($0.partition, $0.data.sequenceNumber ?? 0) < (
                $1.partition, $1.data.sequenceNumber ?? 0
            )
        }
    }

    /// Reads the positions that a delete file has of a data file.
    package func positions(in deletes: DeleteFile?, of file: DataFile) throws(TableError)
        -> DeletionVector
    {
        guard let deletes else { return DeletionVector() }
        let bytes = try read(deletes.vectorName, byteCount: max(deletes.bitmapByteCount, 0) + 9)
        guard let vector = DeletionVector(deltaFile: bytes, rowCount: Int(file.rowCount)),
            vector.count == deletes.entry.rowCount
        else { throw .unreadable("\(prefix)\(deletes.vectorName) is damaged") }
        return vector
    }
}

extension DataFile {
    /// The bounds of a column of integers.
    fileprivate func integers(in id: Int?) -> ClosedRange<Int64>? {
        guard let column = columns.first(where: { $0.id == id }),
            case .integer(let lower)? = Bound(singleValue: column.lowerBound ?? [], as: .long),
            case .integer(let upper)? = Bound(singleValue: column.upperBound ?? [], as: .long),
            lower <= upper
        else { return nil }
        return Int64(clamping: lower)...Int64(clamping: upper)
    }
}
