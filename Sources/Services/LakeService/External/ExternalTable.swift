import Bytes
import ClusterMetadata
import Configuration
import Encoding
import Iceberg
import KafkaProtocol
import LakeColumns
import ObjectStorage
import Parquet
import ServiceToolkit
import Syscalls

/// A table in an external catalog, as it was when it was loaded.
///
/// The catalog's commit is the one that counts, and the table's properties have each partition's position. The pointer
/// only follows, for retention and readers. So a commit whose answer is lost doubles no row.
struct ExternalTable: Sendable {
    /// The table's name in the catalog, including its namespace.
    let name: String
    let metadata: TableMetadata
    /// The catalog's answer.
    let loaded: JSON
    let catalog: CatalogClient

    static let noCatalog: LakeError = .permanent(
        "the table is in an external catalog; set strom.lake.catalog on every broker")
    /// Some stores of tables take data files only in this folder.
    static let dataFolder: String = "data"
    private static let epochsName: String = "strom.epochs"
    private static let endsName: String = "strom.epoch.ends"
    /// The property with the version of the pointer after which the positions have last moved.
    private static let versionName: String = "strom.pointer.version"

    /// The columns of a new table; its first commit adds the others.
    ///
    /// Catalogs number the fields of a new table anew, and agree only up to the first nested one. Those of a commit keep
    /// their ids.
    static var firstFields: [Field] {
        Array(TableColumns().fields.prefix { $0.type.children.isEmpty })
    }

    var pointerKey: String { LakeTable.externalMark + name }

    /// The positions in the table's properties; nil before the first commit.
    var positions: [LakeTable.Position]? {
        let offsets = metadata.offsets
        let text = metadata.properties[Self.epochsName] ?? ""
        let epochs: [Int32] = text.split(separator: ",").compactMap { Int32($0) }
        guard !offsets.isEmpty, offsets.count == epochs.count else { return nil }
        return .init(
            nextOffsets: offsets, lastEpochs: epochs,
            epochEnds: metadata.properties[Self.endsName] ?? "")
    }

    init(_ name: String, _ loaded: JSON, in catalog: CatalogClient) throws(LakeError) {
        self.name = name
        self.loaded = loaded
        self.catalog = catalog
        do throws(TableError) {
            metadata = try TableMetadata(json: loaded["metadata"] ?? .null)
        } catch {
            throw LakeError(error)
        }
    }

    /// Throws if the positions have moved after a version of the pointer that this cluster never had.
    func check(_ pointer: LakeTable.Pointer) throws(LakeError) {
        let version: Int64 = metadata.properties[Self.versionName].flatMap { Int64($0) } ?? 0
        guard version > pointer.version, positions != pointer.positions else { return }
        throw .otherHistory("the catalog has a commit that this cluster does not know")
    }

    /// Stores the manifests of a change, and returns the metadata for ``commit(_:owning:in:_:)``.
    ///
    /// `draft` is ``metadata`` with the round's columns and properties.
    func stage(
        _ change: TableChange, at positions: [LakeTable.Position], to draft: TableMetadata,
        behind version: Int64, in folder: TableFolder, at now: Timestamp, id: Uuid
    ) throws(TableError) -> TableMetadata {
        var draft = draft
        var change = change
        for index in change.added.indices {
            change.added[index].name = "\(Self.dataFolder)/\(change.added[index].name)"
        }
        draft.countRows(of: change)
        for (index, file) in change.addedDeletes.enumerated() {
            change.addedDeletes[index].entry.name = "\(Self.dataFolder)/\(file.entry.name)"
        }
        // A catalog does not compare properties, so only a new snapshot keeps a late commit from undoing a history's.
        let names: [String] = TableHistory.allCases.map { $0.propertyName }
        if change.added.isEmpty, change.offsets ?? metadata.offsets == metadata.offsets,
            names.contains(where: { draft.properties[$0] != metadata.properties[$0] })
        {
            change.replacesRows = true
        }
        draft.properties[Self.epochsName] = positions.map { String($0.lastEpoch.rawValue) }.joined(
            separator: ",")
        let ends = positions.epochEnds
        draft.properties[Self.endsName] = ends.isEmpty ? nil : ends
        if positions != self.positions { draft.properties[Self.versionName] = String(version) }
        return try folder.stage(change, to: draft, at: now, id: id)
    }

    /// Has the catalog commit a staged version unless the table has changed meanwhile.
    ///
    /// `keys` lists the new objects of that version, which are deleted once it is certain not to count.
    func commit(
        _ staged: TableMetadata, owning keys: () -> [String], in lake: Lake,
        _ notes: Lock<TableNotes>
    ) throws(LakeError) -> TableMetadata {
        var next = staged
        let offer = SnapshotOffer(&next, after: metadata)
        guard let request = RestCommit.change(from: metadata, to: next) else { return next }
        do throws(LakeError) {
            try catalog.commit(name, request)
        } catch {
            if !error.cause.mayHaveCommitted {
                try? lake.store.objects.deleteInAnyOrder(keys())
            } else if let offer {
                let commit = DoubtfulCommit(
                    request: request, offer: offer, instant: notes.withLock { $0.instant },
                    tableTime: metadata.updated, keys: keys())
                notes.withLock { $0.doubtful.insert(commit, at: 0) }
            }
            throw error
        }
        notes.observe(next, in: lake)
        return next
    }
}
