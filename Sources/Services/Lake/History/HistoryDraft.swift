import Bytes
import Configuration
import Iceberg
import LakeColumns
import Syscalls

/// The next version of a history: a table of its own in a subfolder, whose metadata that of the upsert table names.
///
/// So one pointer commits them all.
struct HistoryDraft: Sendable {
    let history: TableHistory
    let folder: TableFolder
    var metadata: TableMetadata
    /// Its files have their names in the subfolder.
    var change: TableChange = TableChange()
    private let loaded: TableMetadata

    /// Loads it, or begins it with the id `newID`.
    init(
        _ history: TableHistory, of table: TableMetadata, in parent: TableFolder, topic: Uuid,
        newID: Uuid
    ) throws(TableError) {
        self.history = history
        folder = parent.folder(of: history)
        if let name = table.properties[history.propertyName] {
            metadata = try folder.load(folder.prefix + name)
        } else {
            metadata = TableMetadata(
                id: newID, location: table.url(of: history.rawValue), topicId: topic)
            metadata.properties[TableMetadata.modeName] = history.rawValue
        }
        loaded = metadata
    }

    mutating func follow(_ columns: TableColumns) {
        metadata.evolve(
            fields: history.fields(for: columns.fields),
            lastFieldId: history.lastFieldID(for: columns.lastFieldID), partitionBy: [])
    }

    /// Takes its own files out of a change of the table, and the offsets with them.
    mutating func takeShare(of whole: inout TableChange) {
        let subfolder = history.subfolder
        for var file in whole.added where file.name.hasPrefix(subfolder) {
            file.name.removeFirst(subfolder.count)
            change.added.append(file)
        }
        whole.added = whole.added.filter { !$0.name.hasPrefix(subfolder) }
        (change.offsets, change.summary) = (whole.offsets, whole.summary)
    }

    /// Whether it needs a new version.
    func hasChanged(formats: [String]) -> Bool {
        change.offsets != nil || !change.removed.isEmpty || metadata != loaded
            || loaded.formatNames != formats
    }
}

extension TableFolder {
    /// That of one of its table's histories; itself for nil.
    func folder(of history: TableHistory?) -> TableFolder {
        TableFolder(store, prefix: prefix + (history?.subfolder ?? ""))
    }
}
