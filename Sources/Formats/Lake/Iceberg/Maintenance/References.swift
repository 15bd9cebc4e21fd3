extension TableFolder {
    /// Returns the keys that are not orphans, for `OrphanSweep`.
    ///
    /// Only data and delete files in the folder itself, and objects in `metadata/` and `data/`, can be orphans: the
    /// other formats delete their own objects. An engine whose commit is refused leaves its files in `data/`.
    /// The search reads the newest snapshot first, and ends
    /// when all keys are found.
    package func references(among keys: [String], in table: TableMetadata) throws(TableError)
        -> Set<String>
    {
        var unseen = Set(
            keys.compactMap(name(of:)).filter { $0.hasPrefix("metadata/") || isDataOrDeletes($0) })
        let lists = table.expiredLists.map(\.name)
        unseen.subtract(table.historyNames + lists)
        unseen.subtract([table.fileName, table.publicationName].compactMap { $0 })
        unseen.subtract(table.snapshots.map { table.name(at: $0.manifestList) })
        var known: Set<String> = []
        for snapshot in table.snapshots.reversed() where !unseen.isEmpty {
            for manifest in try manifests(of: snapshot, in: table)
            where known.insert(manifest.path).inserted {
                unseen.remove(table.name(at: manifest.path))
                guard manifest.hasData || table.isUpsert, unseen.contains(where: isDataOrDeletes)
                else {
                    continue
                }
                var reader = try open(manifest, in: table)
                while let entry = try reader.next() {
                    if entry.status != .deleted { unseen.subtract(entry.file.objectNames) }
                }
            }
        }
        for list in lists where !unseen.isEmpty { unseen.subtract(try names(in: list)) }
        return Set(keys).subtracting(unseen.map { prefix + $0 })
    }

    private func isDataOrDeletes(_ name: String) -> Bool {
        let isVector: Bool = name.hasPrefix("deletion_vector_") || name.hasSuffix("_deletes.puffin")
        let isInFolder: Bool = !name.utf8.contains(UInt8(ascii: "/"))
        return name.hasPrefix("data/") || isInFolder && (isVector || name.hasSuffix(".parquet"))
    }
}
