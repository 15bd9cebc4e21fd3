import Encoding
package import ObjectStorage

/// The objects of one table in an object store.
///
/// The extensions of this type load, commit and maintain the table. All calls block. A *key* is an
/// object's full key in the store, and a *name* is relative to the folder.
package struct TableFolder: Sendable {
    /// The maximum size of an object that is read whole, such as a metadata file or a manifest.
    private static let maxObjectBytes: Int = 128 << 20

    package let store: any ObjectStore
    /// What the keys begin with, such as `orders-ID/`.
    package let prefix: String

    /// The table whose location is `prefix` in this store.
    ///
    /// The slash at the end may be missing.
    package init(_ store: any ObjectStore, prefix: String) {
        self.store = store
        self.prefix = prefix.isEmpty || prefix.hasSuffix("/") ? prefix : prefix + "/"
    }

    /// Reads the metadata that a commit stored under this key.
    package func load(_ key: String) throws(TableError) -> TableMetadata {
        guard let name = name(of: key), let json = JSON(reading: try read(name)) else {
            throw .unreadable("\(key) is no metadata of this table")
        }
        var table = try TableMetadata(json: json)
        table.fileName = name
        return table
    }

    /// Gives each data file of the current snapshot to `body`.
    ///
    /// It holds one manifest at a time.
    package func forEachFile(
        of table: TableMetadata, _ body: (DataFile) throws(TableError) -> Void
    ) throws(TableError) {
        try forEachEntry(of: table, hasData: true, body)
    }

    /// Passes each live data file of the current snapshot to `body`, or each delete file if `hasData` is false.
    func forEachEntry(
        of table: TableMetadata, hasData: Bool, _ body: (DataFile) throws(TableError) -> Void
    ) throws(TableError) {
        for manifest in try manifests(of: table.currentSnapshot, in: table)
        where manifest.hasData == hasData {
            var reader = try open(manifest, in: table)
            while let entry = try reader.next() {
                if entry.status != .deleted { try body(entry.file) }
            }
        }
    }

    /// All bytes of an object.
    ///
    /// The store is asked for its size if that is not given.
    package func read(_ name: String, byteCount: Int? = nil) throws(TableError) -> [UInt8] {
        let key = prefix + name
        do throws(ObjectStoreError) {
            var size = byteCount ?? 0
            if byteCount == nil { size = try store.size(of: key) }
            guard size <= Self.maxObjectBytes else { throw .damaged("it has \(size) bytes") }
            return size == 0 ? [] : try store.read(key, in: 0..<size)
        } catch {
            throw .store(error, key: key)
        }
    }

    /// Nil if the object is gone.
    func readIfPresent(_ name: String) throws(TableError) -> [UInt8]? {
        do {
            return try read(name)
        } catch {
            guard case .store(.notFound, _) = error else { throw error }
            return nil
        }
    }

    func write(_ name: String, _ bytes: [UInt8]) throws(TableError) {
        do {
            try store.putAndCheck(prefix + name, bytes)
        } catch {
            throw .store(error, key: prefix + name)
        }
    }

    func delete(_ names: [String]) throws(TableError) {
        guard let first = names.first else { return }
        do {
            try store.deleteInAnyOrder(names.map { prefix + $0 })
        } catch {
            throw .store(error, key: prefix + first)
        }
    }

    /// The name of a key; nil if it lies outside the folder.
    package func name(of key: String) -> String? {
        guard key.utf8.starts(with: prefix.utf8) else { return nil }
        return String(decoding: key.utf8.dropFirst(prefix.utf8.count), as: UTF8.self)
    }

    func manifests(of snapshot: Snapshot?, in table: TableMetadata) throws(TableError) -> [Manifest]
    {
        guard let url = snapshot?.manifestList else { return [] }
        var reader = try AvroFileReader(read(at: url, of: table), name: url)
        var manifests: [Manifest] = []
        while let record = try reader.next() {
            guard let manifest = Manifest(record) else {
                throw .unreadable("\(url) is no manifest list")
            }
            manifests.append(manifest)
        }
        return manifests
    }

    func open(_ manifest: Manifest, in table: TableMetadata) throws(TableError) -> ManifestReader {
        let bytes = try read(at: manifest.path, of: table, byteCount: Int(manifest.byteCount))
        return try ManifestReader(bytes, of: manifest, in: table)
    }

    /// Opens a manifest; nil if another writer has used a codec or a spec that Strom does not know.
    func openIfKnown(_ manifest: Manifest, in table: TableMetadata) throws(TableError)
        -> ManifestReader?
    {
        guard table.mayHaveOtherWriters else { return try open(manifest, in: table) }
        guard table.knownSpec(id: manifest.specId) != nil else { return nil }
        do {
            let reader = try open(manifest, in: table)
            var trial = reader
            while try trial.next() != nil {}
            return reader
        } catch {
            guard case .unreadable = error else { throw error }
            return nil
        }
    }

    /// Reads an object by its URL, even outside the table's folder.
    private func read(at url: String, of table: TableMetadata, byteCount: Int? = nil)
        throws(TableError) -> [UInt8]
    {
        guard let key = key(of: url, in: table) else {
            throw .unreadable("\(url) lies outside the store")
        }
        return try TableFolder(store, prefix: "").read(key, byteCount: byteCount)
    }
}
