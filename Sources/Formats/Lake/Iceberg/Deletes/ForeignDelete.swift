import Avro
import Parquet

/// A delete file that another writer has added to a table in an external catalog.
package struct ForeignDelete: Sendable {
    /// How it names the deleted rows.
    package enum Form: Sendable {
        /// By the columns ``DeleteFile/fields``.
        case positions
        /// By a ``DeletionVector`` in these bytes of the file.
        case vector(Range<Int>)
        /// By the values of the fields with these ids.
        case equality([Int])
    }

    /// The delete file, without its column statistics.
    package private(set) var file: DataFile
    package let form: Form
    /// The URL of the only data file that it applies to, if the manifest tells that.
    package let target: String?

    init(_ entry: Manifest.Entry) {
        let details = AvroValue.record(entry.details)
        let paths: DataFile.Column? = entry.file.columns.first { $0.id == DeleteFile.fields[0].id }
        let only: [UInt8]? = paths?.lowerBound == paths?.upperBound ? paths?.lowerBound : nil
        target =
            details["referenced_data_file"].string
            ?? only.map { String(decoding: $0, as: UTF8.self) }
        if details["content"].long == 2 {
            form = .equality(details["equality_ids"].items.map { Int($0.long ?? 0) })
        } else if let start = details["content_offset"].quantity,
            let size = details["content_size_in_bytes"].quantity
        {
            form = .vector(Int(start)..<Int(start + size))
        } else {
            form = .positions
        }
        file = entry.file
        file.columns = []
    }

    /// Whether it may delete rows of a data file, by "Scan Planning" in Iceberg's specification, apart from ``target``.
    package func applies(to data: DataFile) -> Bool {
        let age: Int64 = (file.sequenceNumber ?? 0) - (data.sequenceNumber ?? 0)
        let isBeside: Bool = file.specId == data.specId && file.partition == data.partition
        guard case .equality = form else { return age >= 0 && (isBeside || target != nil) }
        return age > 0 && (isBeside || file.partition.isEmpty)
    }
}

extension TableFolder {
    /// The delete files of other writers in the current snapshot, by their ``ForeignDelete/target``.
    package func foreignDeletes(of table: TableMetadata) throws(TableError) -> [String?:
        [ForeignDelete]]
    {
        guard table.mayHaveOtherWriters, !table.isUpsert else { return [:] }
        var deletes: [ForeignDelete] = []
        for manifest in try manifests(of: table.currentSnapshot, in: table)
        where manifest.deletesRows {
            var reader = try open(manifest, in: table)
            while let entry = try reader.next() {
                if entry.status != .deleted { deletes.append(ForeignDelete(entry)) }
            }
        }
        return Dictionary(grouping: deletes) { $0.target }
    }
}
