import Avro
package import Bytes
import Encoding
package import Parquet
package import Syscalls

/// The deleted rows of one data file.
///
/// An upsert does not rewrite a data file, but records the positions of the rows that it replaces.
/// Further deletions replace the delete file with a new one, so a data file has at most one. It has the data
/// file's spec and partition value, by which readers choose it.
///
/// The positions are stored in two objects. Iceberg's is Parquet in format version 2, and Puffin in
/// version 3. Its name `ID_SIZE_TIME_deletes` carries ``id``, ``bitmapByteCount`` and ``since``, for
/// which manifests have no field. The other is Delta's `deletion_vector_ID.bin`, which is the one that
/// Strom reads. A table in an external catalog has only Iceberg's, because a clean-up would delete the other.
package struct DeleteFile: Equatable, Sendable {
    /// The columns of position deletes.
    package static let fields: [Field] = [
        Field(id: 2_147_483_546, name: "file_path", type: .string, isRequired: true),
        Field(id: 2_147_483_545, name: "pos", type: .long, isRequired: true),
    ]

    /// Iceberg's object, as a manifest describes it.
    package var entry: DataFile
    /// A UUID with hyphens.
    package let id: String
    /// The size of the bitmap in the blob.
    package let bitmapByteCount: Int
    /// When the first of its rows was deleted.
    package let since: Timestamp
    /// The URL of the data file.
    package let target: String

    /// The name of Delta's object.
    package var vectorName: String { "deletion_vector_\(id).bin" }

    /// Whether Delta's object exists; only an external table has its files in a subfolder.
    package var hasVector: Bool { !entry.name.utf8.contains(UInt8(ascii: "/")) }

    /// Whether Iceberg's object is a deletion vector too.
    package var isPuffin: Bool { entry.name.hasSuffix(".puffin") }

    /// Where a Puffin file has the blob: after the magic, with four bytes each for the bitmap's size and checksum.
    var blobPlace: (offset: Int64, length: Int64) { (4, Int64(bitmapByteCount) + 8) }

    /// Reads a manifest entry; nil unless it describes one of Strom's delete files.
    package init?(_ entry: DataFile) {
        guard let column = entry.columns.last, column.id == Self.fields[0].id,
            let path = column.lowerBound,
            case let parts = entry.name.split(separator: "_"), parts.count == 4,
            let size = Int32(parts[1]), let time = Int64(parts[2]).flatMap(Int64.init(quantity:))
        else { return nil }
        self.entry = entry
        id = String(parts[0])
        bitmapByteCount = Int(size)
        since = Timestamp(rawValue: time)
        target = String(decoding: path, as: UTF8.self)
    }

    /// Describes a new delete file of `count` rows, whose deletion vector is `deltaFile`.
    ///
    /// The size in ``entry`` is left at 0.
    package init(
        id: Uuid, of file: DataFile, in table: TableMetadata, count: Int, deltaFile: [UInt8],
        since: Timestamp
    ) {
        self.id = id.hyphenated
        bitmapByteCount = deltaFile.count - 9
        self.since = since
        target = table.url(of: file.name)
        let ending = table.formatVersion >= 3 ? "puffin" : "parquet"
        let path = Array(target.utf8)
        // Equal bounds of `file_path` tell readers that the deletes apply to one data file only.
        entry = DataFile(
            name: "\(self.id)_\(bitmapByteCount)_\(since.rawValue)_deletes.\(ending)",
            specId: file.specId, partition: file.partition, rowCount: Int64(count), byteCount: 0,
            columns: [DataFile.Column(id: Self.fields[0].id, lowerBound: path, upperBound: path)])
    }

    /// The Puffin file with the same blob as Delta's file.
    package func puffin(of deltaFile: [UInt8]) -> [UInt8] {
        let properties = ["referenced-data-file": target, "cardinality": String(entry.rowCount)]
        let blob: [(String, JSON)] = [
            ("type", "deletion-vector-v1"), ("fields", .array([.int(2_147_483_645)])),
            ("snapshot-id", .int(-1)), ("sequence-number", .int(-1)),
            ("offset", .int(blobPlace.offset)), ("length", .int(blobPlace.length)),
            ("properties", JSON(texts: properties)),
        ]
        let footer = Array(JSON.object([("blobs", .array([.object(blob)]))]).text.utf8)
        let magic = Array("PFA1".utf8)
        var bytes: [UInt8] = magic + deltaFile.dropFirst()
        bytes += magic + footer
        // Four bytes of the size, and four of flags.
        bytes.append(littleEndian: UInt64(footer.count), count: 8)
        return bytes + magic
    }
}

extension DataFile {
    /// Its name, and that of the vector if it is the entry of a ``DeleteFile``.
    package var objectNames: [String] {
        guard let deletes = DeleteFile(self), deletes.hasVector else { return [name] }
        return [name, deletes.vectorName]
    }
}

extension [DeleteFile] {
    /// As manifests describe them.
    package var entries: [DataFile] { map { $0.entry } }
}
