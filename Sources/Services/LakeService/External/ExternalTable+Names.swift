import Bytes
import ClusterMetadata
import Encoding
import Iceberg

/// How a topic's table is found in an external catalog, and gets its name there.
///
/// If an earlier topic's table has the name, the new table is created under a spare one, and then both are renamed. In
/// the other order the two would share a folder, because many catalogs derive it from the name. Each step can be
/// repeated after a crash.
extension ExternalTable {
    /// The property with the id of the cluster and the name of the topic.
    private static let sourceName: String = "strom.source"

    /// Loads the table that a pointer names; nil if that is no external table.
    init?(_ table: LakeTable, in catalog: CatalogClient?) throws(LakeError) {
        guard let name = table.outsideName else { return nil }
        guard let catalog else { throw Self.noCatalog }
        // The pointer learns of the suffix only with the first commit of the table that has taken the name.
        for name in [name, name + table.suffix] {
            guard let loaded = try catalog.load(name), loaded.isOf(table.topicID) else { continue }
            try self.init(name, loaded, in: catalog)
            return
        }
        throw .permanent(
            "the catalog does not have the table \(name); if a setting of "
                + "strom.lake.catalog has changed, undo that; to begin anew, remove strom.lake, "
                + "run `strom lake drop \(table.baseName)`, and set it again")
    }

    /// Finds or creates the table of a topic without a pointer.
    ///
    /// `location` is for a catalog that chooses none, such as Glue.
    static func make(
        for topic: TopicImage, of image: MetadataImage, in catalog: CatalogClient,
        orAt location: String
    ) throws(LakeError) -> ExternalTable {
        // Some catalogs take no other characters.
        let own = topic.name.lowercased().prefix(200).map { $0.isLetter || $0.isNumber ? $0 : "_" }
        let plain = "\(catalog.namespace).\(String(own))"
        let spare = "\(plain)__\(topic.id.hyphenated.suffix(8))"
        let source = "\(image.clusterID)/\(topic.name)"
        func create(_ name: String) throws(LakeError) -> JSON {
            try catalog.create(name, orAt: location) { location in
                var empty = TableMetadata(id: .zero, location: location, topicId: topic.id)
                empty.properties[sourceName] = source
                empty.evolve(fields: firstFields, lastFieldId: firstFields.count, partitionBy: [])
                return empty
            }
        }
        let holder = try catalog.load(plain)
        if let holder, holder.isOf(topic.id) { return try Self(plain, holder, in: catalog) }
        let found = try catalog.load(spare)
        if holder == nil, found?.isOf(topic.id) != true {
            return try Self(plain, create(plain), in: catalog)
        }
        let loaded = if let found { found } else { try create(spare) }
        guard loaded.isOf(topic.id) else {
            throw .permanent("the catalog has other tables with the name \(plain)")
        }
        let table = try Self(spare, loaded, in: catalog)
        // A table with commits may have readers.
        guard table.positions == nil else { return table }
        if let holder {
            let known = image.lakeTables.all.first { holder.isOf($0.topicID) }
            let isEarlier: Bool =
                known.map { $0.topicName == topic.name && $0.state != .inherited }
                ?? (holder[property: sourceName] == source)
            let uuid = holder["metadata"]?["table-uuid"]?.string ?? ""
            let suffix = known?.suffix ?? "__\(uuid.suffix(8))"
            guard isEarlier, try catalog.rename(plain, to: plain + suffix) else { return table }
        }
        guard try catalog.rename(spare, to: plain) else { return table }
        return try Self(plain, loaded, in: catalog)
    }
}

extension JSON {
    fileprivate subscript(property name: String) -> String? {
        self["metadata"]?["properties"]?[name]?.string
    }

    fileprivate func isOf(_ topic: Uuid) -> Bool {
        self[property: TableMetadata.topicIdName] == topic.description
    }
}
