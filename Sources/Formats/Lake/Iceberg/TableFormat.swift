import Avro
package import Bytes
import Encoding

/// A further table format over the same Parquet files, such as Delta, Hudi or Paimon.
///
/// These formats have no pointer: readers find a commit by its fixed name. A committer that has been
/// replaced could overwrite such an object. So the objects are first stored with the Iceberg version,
/// and *published*, that is copied to their names, only after it is committed. A late committer can
/// then only write the same bytes again.
package protocol TableFormat: Sendable {
    /// The format's name in the setting `strom.lake`.
    var name: String { get }

    /// What the commit adds to the format's log, in the order in which it must appear. It may be nothing.
    ///
    /// `state` is the format's own, and is kept in a property of the table. It is nil at first. The format may
    /// read the objects of earlier commits from the folder.
    func objects(for commit: FormatCommit, state: inout String?) throws(TableError)
        -> [FormatObject]
}

/// A commit, as a ``TableFormat`` sees it.
package struct FormatCommit: Sendable {
    package let folder: TableFolder
    /// The table after the commit; `updated` is its time.
    ///
    /// `folder.forEachFile` walks over its files.
    package let table: TableMetadata
    /// It has no files if only columns, properties or offsets change.
    package let change: TableChange
    /// False for the format's first commit, and if it was turned off meanwhile: it must then list all files.
    package let hasSeenAll: Bool
    /// The random id of the commit.
    package let id: Uuid
    /// The format's versions up to this one must be deleted, for a ``Purge``.
    package var purgedVersion: Int = -1
}

/// An object of a ``TableFormat``.
package struct FormatObject: Equatable, Sendable {
    /// The name in the table's folder, which must not be in `metadata/` or be a top-level `.parquet` file.
    package let name: String
    /// Nil deletes it.
    package let bytes: [UInt8]?

    package init(name: String, bytes: [UInt8]?) {
        self.name = name
        self.bytes = bytes
    }
}

extension TableMetadata {
    /// The name of the file that holds the other formats' objects for this version to publish.
    var publicationName: String? {
        get { properties["strom.publication"] }
        set { properties["strom.publication"] = newValue }
    }
}

extension TableFolder {
    /// Writes and deletes the other formats' objects for a committed version.
    ///
    /// The call is idempotent. A committer that does not know whether the current version was published
    /// must call it before it commits.
    package func publish(_ table: TableMetadata) throws(TableError) {
        // If the object is gone, a later version is committed, so this one was published.
        guard let name = table.publicationName, let bytes = try readIfPresent(name) else { return }
        var reader = try AvroFileReader(bytes, name: name)
        while let object = try reader.next() {
            guard let target = object["name"].string else {
                throw .unreadable("\(name) is damaged")
            }
            if let bytes = object["bytes"].bytes {
                try write(target, bytes)
            } else {
                try delete([target])
            }
        }
    }

    func stagePublication(
        of change: TableChange, in table: inout TableMetadata, formats: [any TableFormat], id: Uuid
    ) throws(TableError) {
        let current = (table.properties["strom.formats"] ?? "").split(separator: ",")
        var objects: [FormatObject] = []
        for format in formats {
            var commit = FormatCommit(
                folder: self, table: table, change: change,
                hasSeenAll: current.contains(format.name[...]), id: id)
            if case .trim(let purge) = change.purge,
                let text = purge.logVersions["strom.format." + format.name]?.string
            {
                commit.purgedVersion = Int(text) ?? -1
            }
            objects += try format.objects(
                for: commit, state: &table.properties["strom.format." + format.name])
        }
        let names = formats.map { $0.name }.joined(separator: ",")
        table.properties["strom.formats"] = names.isEmpty ? nil : names
        table.publicationName = nil
        guard !objects.isEmpty else { return }
        let fields: [JSON] = [
            .object([("name", "name"), ("type", "string")]),
            .object([("name", "bytes"), ("type", .array(["null", "bytes"]))]),
        ]
        var file = AvroFileWriter(
            schema: .object([("type", "record"), ("name", "object"), ("fields", .array(fields))]),
            marker: id)
        for object in objects {
            let bytes: AvroValue = object.bytes.map(AvroValue.bytes) ?? .null
            file.append(.record([("name", .string(object.name)), ("bytes", bytes)]))
        }
        let name = "metadata/publication-\(id.hyphenated).avro"
        try write(name, file.finish())
        table.publicationName = name
    }
}
