import Parquet

/// A data file of an upsert table, whose rows are of one partition of the topic.
package struct UpsertFile: Sendable {
    /// The data file, without its column statistics.
    package let data: DataFile
    package let deletes: DeleteFile?
    package let partition: Int32
    /// The bounds of its rows' offsets.
    package let offsets: ClosedRange<Int64>

    /// The number of the commit that brought its newest rows.
    package var sequenceNumber: Int64 { data.sequenceNumber ?? 0 }

    /// How many of its rows are not deleted.
    package var liveRowCount: Int64 { data.rowCount - (deletes?.entry.rowCount ?? 0) }
}

extension TableMetadata {
    /// The table property whose value is `upsert`, `changelog` or `binlog`; append-only tables lack it.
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

    /// The files of an upsert table, by partition, then the oldest first, and then by name.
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
            ($0.partition, $0.sequenceNumber, $0.data.name)
                < ($1.partition, $1.sequenceNumber, $1.data.name)
        }
    }

    /// Reads the positions of a data file's deleted rows from Delta's object, or else from the Puffin file.
    package func positions(in deletes: DeleteFile?, of file: DataFile) throws(TableError)
        -> DeletionVector
    {
        guard let deletes else { return DeletionVector() }
        // Besides the bitmap, Delta's file has 9 bytes: a version (1), a size (4) and a checksum (4).
        let size: Int = max(deletes.bitmapByteCount, 0) + 9
        let name = deletes.hasVector ? deletes.vectorName : deletes.entry.name
        let bytes = try read(
            name, byteCount: deletes.hasVector ? size : Int(deletes.entry.byteCount))
        let delta: [UInt8] = deletes.hasVector ? bytes : [1] + bytes.dropFirst(4).prefix(size - 1)
        guard let vector = DeletionVector(deltaFile: delta, rowCount: Int(file.rowCount)),
            vector.count == deletes.entry.rowCount
        else {
            throw .unreadable("\(prefix)\(name) is damaged")
        }
        return vector
    }
}

extension DataFile {
    /// The bounds of a column of integers.
    package func integers(in id: Int?) -> ClosedRange<Int64>? {
        guard let column = columns.first(where: { $0.id == id }),
            case .integer(let lower)? = Bound(singleValue: column.lowerBound ?? [], as: .long),
            case .integer(let upper)? = Bound(singleValue: column.upperBound ?? [], as: .long),
            lower <= upper
        else { return nil }
        return Int64(clamping: lower)...Int64(clamping: upper)
    }
}
