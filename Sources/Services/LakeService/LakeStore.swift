import Bytes
package import ClusterMetadata
import Configuration
import Encoding
package import Iceberg
package import ObjectStorage
import ServiceMessages
import Syscalls

/// The store of tables: `strom.lake.store`, or `lake/` in the tier, or `lake/` in the data directory.
package struct LakeStore: Sendable {
    /// The objects, whose keys begin with a table's folder.
    package private(set) var objects: any ObjectStore
    /// The store's URL; an object's URL adds a slash and its key.
    package let url: String
    /// Whether it lies in the data directory, so that readers get its files only from this broker.
    package let isServed: Bool
    /// The catalog of `strom.lake.catalog`, whose tables lie anywhere in the store.
    private(set) var catalog: CatalogClient?

    private static let folder = "lake"

    /// The store that all brokers share; nil if the settings name none.
    ///
    /// `own` and `tier` are the opened stores of `strom.lake.store` and `strom.tier`.
    init?(_ configuration: BrokerConfiguration, own: (any ObjectStore)?, tier: (any ObjectStore)?) {
        isServed = false
        if let own, let place = configuration.lake.store?.location {
            objects = own
            url = place.url
            catalog = configuration.lake.catalog.map { CatalogClient($0, store: own) }
        } else if let tier, let place = configuration.tier?.location {
            objects = Subfolder(store: tier, prefix: Self.folder + "/")
            url = "\(place.url)/\(Self.folder)"
        } else {
            return nil
        }
    }

    /// Opens the folder in the data directory that has tables, or creates it in the first.
    ///
    /// Its bucket is named after the broker, so another one cannot take it for its own.
    init(in configuration: BrokerConfiguration, clusterID: String) throws(LakeError) {
        let all = configuration.dataDirectories
        let directory =
            all.first {
                (try? FileSystem.list("\($0)/\(Self.folder)"))?.contains { $0.0.first != "." }
                    == true
            } ?? all.first
            ?? configuration.metadataDirectory
        do throws(ObjectStoreError) {
            objects = try FolderStore("\(FileSystem.absolutePath(directory))/\(Self.folder)")
        } catch {
            throw .permanent(error.reason)
        }
        url = ServedStore.url(of: configuration.nodeID, in: clusterID)
        isServed = true
    }

    /// Returns the same store behind a new ``ImpatientStore``.
    func impatient() -> LakeStore {
        var store: LakeStore = self
        store.objects = ImpatientStore(objects)
        return store
    }

    /// Whether the objects are files, which the kernel caches.
    var isFolder: Bool { ((objects as? Subfolder)?.store ?? objects) is FolderStore }

    /// Where an operator finds the files of a table.
    static func place(of location: String) -> String {
        let rest = location.dropFirst(ServedStore.urlPrefix.count).drop(while: \.isNumber)
        guard location.hasPrefix(ServedStore.urlPrefix), rest.first == "/" else { return location }
        return "\(folder)\(rest) of the data directory in which it was made"
    }

    /// Throws if a folder lacks the marker that the table's committer has put there.
    ///
    /// The same path can be another folder on each machine. The tables of an external catalog have no commit markers,
    /// and their committers call ``markShared(_:)``.
    func checkShared(_ location: String, by node: Int32) throws(LakeError) {
        guard url.hasPrefix("file:") else { return }
        let folder = TableFolder(objects, prefix: try prefix(at: location))
        guard try CommitMarkers(in: folder).keys.isEmpty,
            (try? objects.size(of: Self.sharedKey(folder.prefix))) == nil
        else { return }
        throw .permanent(
            "broker \(node) does not see the table in \(url); mount the same folder on all brokers")
    }

    /// Lets the leaders know that they share the folder of a table in an external catalog.
    func markShared(_ location: String) throws(LakeError) {
        let key: String = Self.sharedKey(try prefix(at: location))
        guard url.hasPrefix("file:"), (try? objects.size(of: key)) == nil else { return }
        do throws(ObjectStoreError) {
            try objects.put(key, [UInt8]())
        } catch {
            throw LakeError(error, at: key)
        }
    }

    /// It lies outside the table's folder, in which others would take it for an orphan.
    private static func sharedKey(_ prefix: String) -> String { "strom-folders/\(prefix)shared" }

    /// The URL of a new table's folder.
    ///
    /// No name in a key may begin with a dot, or have more than 255 bytes.
    func location(of topic: String, _ id: Uuid) -> String {
        "\(url)/\(topic.first == "." ? "_" : "")\(topic.prefix(200))-\(id.hyphenated)"
    }

    /// What the keys of a table's objects begin with, including the slash.
    ///
    /// - Throws: if the table lies in another store.
    package func prefix(of table: LakeTable) throws(LakeError) -> String {
        try prefix(at: table.pointer.location)
    }

    /// The key of the metadata that readers get.
    ///
    /// The cluster from which a table is inherited may have gone on, and deleted what the pointer names.
    package func metadataKey(of table: LakeTable) throws(LakeError) -> String {
        let folder = TableFolder(objects, prefix: try prefix(of: table))
        var key = table.pointer.metadataKey
        if table.state == .inherited, table.outsideName == nil {
            key = try CommitMarkers(in: folder).other(than: table.pointer) ?? key
        }
        guard let history = table.history else { return key }
        let external = try ExternalTable(table, in: catalog)
        do throws(TableError) {
            let metadata = if let external { external.metadata } else { try folder.load(key) }
            guard let name = metadata.properties[history.propertyName] else {
                throw .unreadable("\(key) names no \(history.rawValue)")
            }
            return folder.folder(of: history, isExternal: external != nil).prefix + name
        } catch {
            throw LakeError(error)
        }
    }

    /// Loads the metadata that readers get.
    package func load(_ table: LakeTable) throws(LakeError) -> (
        folder: TableFolder, metadata: TableMetadata
    ) {
        let folder = TableFolder(objects, prefix: try prefix(of: table))
            .folder(of: table.history, isExternal: table.outsideName != nil)
        if table.history == nil, let external = try ExternalTable(table, in: catalog) {
            // Another writer's compaction of an upsert table changes no row, and the next round undoes it.
            let own: TableMetadata? =
                external.metadata.isUpsert ? external.metadata.beforeCompaction : nil
            return (folder, own ?? external.metadata)
        }
        let key = try metadataKey(of: table)
        do throws(TableError) {
            return (folder, try folder.load(key))
        } catch {
            throw LakeError(error)
        }
    }

    /// The URL and the bytes of a table's metadata, for readers.
    package func metadataFile(of table: LakeTable) throws(LakeError) -> (
        url: String, bytes: [UInt8]
    ) {
        if table.history == nil, let loaded = try ExternalTable(table, in: catalog)?.loaded {
            return (
                loaded["metadata-location"]?.string ?? "",
                Array((loaded["metadata"] ?? .null).text.utf8)
            )
        }
        let key = try metadataKey(of: table)
        do throws(TableError) {
            return ("\(url)/\(key)", try TableFolder(objects, prefix: "").read(key))
        } catch {
            throw LakeError(error)
        }
    }

    /// Tries to delete files that were written for a commit which was not made.
    func discard(_ files: [DataFile], at location: String) {
        if !files.isEmpty { try? objects.deleteInAnyOrder(keys(of: files, at: location)) }
    }

    /// The keys of new files, which a job has written for this location.
    func keys(of files: [DataFile], at location: String) -> [String] {
        guard let prefix = try? prefix(at: location) else { return [] }
        return files.flatMap { $0.objectNames }.map(
            TableFolder(objects, prefix: prefix).key(ofNew:))
    }

    func prefix(at location: String) throws(LakeError) -> String {
        guard let name = Location.path(of: location, in: url),
            catalog != nil || !name.utf8.contains(UInt8(ascii: "/"))
        else {
            throw .permanent(
                "the table lies in \(Self.place(of: location)), but a broker has the store \(url); "
                    + "tables do not move, so go back to the settings with which it was made, "
                    + "or drop it and begin another")
        }
        return name + "/"
    }
}

extension TierConfiguration.StoreLocation {
    fileprivate var url: String {
        func join(_ scheme: String, _ path: String) -> String {
            scheme + path.split(separator: "/").joined(separator: "/")
        }
        return switch self {
        case .folder(let path): join("file:///", path)
        case .bucket(let name, let prefix): join("s3://", "\(name)/\(prefix)")
        case .googleBucket(let name, let prefix): join("gs://", "\(name)/\(prefix)")
        }
    }
}

/// The objects of a store whose keys begin with a prefix, without it.
private struct Subfolder: ObjectStore {
    let store: any ObjectStore
    let prefix: String

    func put(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try store.put(prefix + key, body)
    }

    func putAndCheck(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try store.putAndCheck(prefix + key, body)
    }

    func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        try store.read(prefix + key, in: range)
    }

    func size(of key: String) throws(ObjectStoreError) -> Int { try store.size(of: prefix + key) }

    func delete(_ keys: [String]) throws(ObjectStoreError) {
        try store.delete(keys.map { prefix + $0 })
    }

    func deleteInAnyOrder(_ keys: [String]) throws(ObjectStoreError) {
        try store.deleteInAnyOrder(keys.map { prefix + $0 })
    }

    func list(_ start: String, after key: String?) throws(ObjectStoreError) -> [StoredObject] {
        try store.list(prefix + start, after: key.map { prefix + $0 }).map(relative)
    }

    func listAll(_ start: String) throws(ObjectStoreError) -> [StoredObject] {
        try store.listAll(prefix + start).map(relative)
    }

    private func relative(_ object: StoredObject) -> StoredObject {
        StoredObject(
            key: String(object.key.dropFirst(prefix.count)), size: object.size,
            modified: object.modified)
    }

    func deleteUploads(under start: String, before time: Timestamp) throws(ObjectStoreError) {
        try store.deleteUploads(under: prefix + start, before: time)
    }
}
