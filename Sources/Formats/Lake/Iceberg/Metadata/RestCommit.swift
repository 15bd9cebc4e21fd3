package import Encoding

/// The bodies of the requests that change a table in an external REST catalog.
///
/// The catalog writes the metadata itself. A commit therefore sends the differences as *updates*, with
/// *requirements* that make it fail if another writer has changed the table.
package enum RestCommit {
    /// For `POST namespaces/N/tables`.
    ///
    /// The catalog chooses the location if the table has none, and may number the fields anew.
    package static func creation(of table: TableMetadata, named name: String) -> JSON {
        var properties = table.properties
        properties["format-version"] = String(table.formatVersion)
        let members: [(String, JSON)] = [
            ("name", .string(name)), ("schema", table.schema), ("partition-spec", table.spec.json),
            ("properties", JSON(texts: properties)), ("stage-create", .bool(false)),
        ]
        return .object(
            table.location.isEmpty ? members : members + [("location", .string(table.location))])
    }

    /// Returns the body of `POST namespaces/N/tables/T` that turns `old` into `new`; nil if they do not differ.
    ///
    /// The request fails if another writer has changed the table.
    package static func change(from old: TableMetadata, to new: TableMetadata) -> JSON? {
        var requirements: [JSON] = []
        var updates: [JSON] = []
        func require(_ type: String, _ members: (String, JSON)...) {
            requirements.append(.object([("type", "assert-\(type)")] + members))
        }
        func update(_ action: String, _ members: (String, JSON)...) {
            updates.append(.object([("action", .string(action))] + members))
        }
        require("table-uuid", ("uuid", .string(old.uuid)))
        require(
            "ref-snapshot-id", ("ref", "main"),
            ("snapshot-id", old.currentSnapshotId.map(JSON.int) ?? .null))
        // The properties describe the columns, so they must not be set if the columns have changed.
        require("current-schema-id", ("current-schema-id", JSON(old.schemaId)))
        if new.formatVersion != old.formatVersion {
            update("upgrade-format-version", ("format-version", JSON(new.formatVersion)))
        }
        if new.schemaId != old.schemaId {
            require("last-assigned-field-id", ("last-assigned-field-id", JSON(old.lastFieldId)))
            update("add-schema", ("schema", new.schema), ("last-column-id", JSON(new.lastFieldId)))
            update("set-current-schema", ("schema-id", .int(-1)))
        }
        let specs = new.specs.dropFirst(old.specs.count)
        for spec in specs { update("add-spec", ("spec", spec)) }
        if new.spec.id != old.spec.id {
            let isNew = specs.last == new.spec.json
            require("default-spec-id", ("default-spec-id", JSON(old.spec.id)))
            update("set-default-spec", ("spec-id", JSON(isNew ? -1 : new.spec.id)))
        }
        if let snapshot = new.currentSnapshot, snapshot.id != old.currentSnapshotId {
            if !old.snapshots.contains(where: { $0.id == snapshot.id }) {
                update("add-snapshot", ("snapshot", snapshot.json))
            }
            // The update replaces the whole branch, with its settings.
            var main: [(String, JSON)] = [
                ("action", "set-snapshot-ref"), ("ref-name", "main"), ("type", "branch"),
                ("snapshot-id", .int(snapshot.id)),
            ]
            for (name, value) in old.mainSettings.sorted(by: <) { main.append((name, .int(value))) }
            updates.append(.object(main))
        }
        let kept = Set(new.snapshots.map(\.id))
        let expired: [JSON] = old.snapshots.filter { !kept.contains($0.id) }.map { .int($0.id) }
        // A catalog would remove a tag or a branch that has moved to an expired snapshot meanwhile.
        for other in old.references where !expired.isEmpty || !new.references.contains(other) {
            require(
                "ref-snapshot-id", ("ref", .string(other.name)),
                ("snapshot-id", .int(other.snapshotId)))
            guard !new.references.contains(other) else { continue }
            update("remove-snapshot-ref", ("ref-name", .string(other.name)))
        }
        // Some catalogs take only one id in an update.
        for id in expired { update("remove-snapshots", ("snapshot-ids", .array([id]))) }
        let changed = new.properties.filter { old.properties[$0.key] != $0.value }
        if !changed.isEmpty { update("set-properties", ("updates", JSON(texts: changed))) }
        let removed = old.properties.keys.filter { new.properties[$0] == nil }.sorted()
        if !removed.isEmpty {
            update("remove-properties", ("removals", .array(removed.map(JSON.string))))
        }
        guard !updates.isEmpty else { return nil }
        return .object([("requirements", .array(requirements)), ("updates", .array(updates))])
    }
}
