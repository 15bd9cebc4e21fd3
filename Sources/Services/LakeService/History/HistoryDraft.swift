import Bytes
import Configuration
import Iceberg
import LakeColumns

/// The next version of a history, which is a table of its own.
///
/// The upsert table's metadata names the history's metadata, so one pointer commits both.
struct HistoryDraft: Sendable {
    let history: TableHistory
    let folder: TableFolder
    var metadata: TableMetadata
    /// The change of the history, with file names relative to the subfolder.
    var change: TableChange = TableChange()
    private let loaded: TableMetadata

    /// Loads the history, or begins a new one.
    init(
        _ history: TableHistory, of table: TableMetadata, in folder: TableFolder, topic: Uuid,
        _ lake: Lake
    ) throws(TableError) {
        self.history = history
        self.folder = folder
        if let name = table.properties[history.propertyName] {
            metadata = try folder.load(folder.prefix + name)
        } else {
            metadata = TableMetadata(
                id: lake.context.newID(), location: "\(lake.store.url)/\(folder.prefix.dropLast())",
                topicId: topic)
            metadata.properties[TableMetadata.modeName] = history.rawValue
        }
        loaded = metadata
    }

    mutating func follow(_ columns: TableColumns) {
        metadata.evolve(
            fields: history.fields(for: columns.fields),
            lastFieldId: history.lastFieldID(for: columns.lastFieldID), partitionBy: [])
    }

    /// Moves the history's files out of a change of the table, and copies that change's offsets.
    mutating func takeShare(of whole: inout TableChange) {
        let subfolder = history.subfolder
        for var file in whole.added where file.name.hasPrefix(subfolder) {
            file.name.removeFirst(subfolder.count)
            file.specId = metadata.spec.id
            file.partition = []
            change.added.append(file)
        }
        whole.added = whole.added.filter { !$0.name.hasPrefix(subfolder) }
        change.offsets = whole.offsets
        change.summary = whole.summary
    }

    /// Whether it needs a new version.
    func hasChanged(formats: [String]) -> Bool {
        change.offsets != nil || change.purge != nil || !change.removed.isEmpty
            || metadata != loaded
            || loaded.formatNames != formats
    }
}

extension TableFolder {
    /// Returns the folder of one of the table's histories, or this folder for nil.
    func folder(of history: TableHistory?, isExternal: Bool) -> TableFolder {
        guard let history else { return self }
        return TableFolder(
            store, prefix: historiesPrefix(isExternal: isExternal) + history.subfolder)
    }

    /// The histories of an external table lie apart from it, because a clean-up of its folder would take them for orphans.
    func historiesPrefix(isExternal: Bool) -> String {
        isExternal ? "strom-histories/" + prefix : prefix
    }

    /// The folder of the external table for whose new files this folder is; nil for any other folder.
    ///
    /// Strom's own tables lie directly in the store, so their folders are never mistaken for that.
    var externalParent: TableFolder? {
        let ending = "/\(ExternalTable.dataFolder)/"
        return prefix.hasSuffix(ending)
            ? TableFolder(store, prefix: String(prefix.dropLast(ending.count))) : nil
    }

    /// The key for a new file in this folder, or in a history if its name begins with that one's subfolder.
    func key(ofNew name: String) -> String {
        guard let table = externalParent,
            let history = TableHistory.allCases.first(where: { name.hasPrefix($0.subfolder) })
        else { return prefix + name }
        return table.folder(of: history, isExternal: true).prefix
            + name.dropFirst(history.subfolder.count)
    }
}
