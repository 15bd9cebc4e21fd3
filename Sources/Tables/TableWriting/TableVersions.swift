package import Configuration
package import KeyedTables
import LakeColumns
package import SchemaClient
import SchemaFormats

/// Finds a table's columns among the versions of its value subject, which its statements share with its producers.
///
/// A serializer registers its own schema, which knows nothing of an ALTER TABLE. So the topic names the *declared version*,
/// and each later version is read as a proposal: it can add fields and widen them, but whatever it leaves out or narrows
/// is put back in. The *table's schema* is the newest version that needed no such repair. If a later one has more, a
/// writer first registers the ``merged`` schema.
package struct TableVersions {
    /// What the last statement has registered; for plain JSON that no statement has touched, the newest version.
    package let declared: TableSchema
    /// The table's schema, which writers use, and which decodes plain JSON.
    package private(set) var current: CompiledSchema
    /// The newest version with the fields of the others put in.
    package private(set) var merged: TableSchema
    /// The fields that the table's schema lacks, or has with too narrow a type.
    package private(set) var lackedNames: [String] = []
    /// The declared fields to which the newest version gives a type that the table does not take.
    package private(set) var contestedNames: [String] = []
    /// The number of the subject's newest version.
    package let newestNumber: Int
    /// The fields of ``current`` if that decodes all records.
    private var plainSchema: TableSchema?

    /// Takes the live versions, the oldest first; nil if the topic's columns follow its producers.
    package init?(_ versions: [CompiledSchema], of topic: TopicDefinition) {
        let mode: ColumnMode = ColumnMode(rawValue: topic.rows.value) ?? .bytes
        guard mode.usesSchemas, !topic.rows.unwraps,
            let position = Self.position(ofDeclaredIn: versions, of: topic),
            let declared = TableSchema(versions[position], in: mode),
            declared.isGenerated || declared.droppedNames != nil
                || declared.generator == .plainJSON
        else { return nil }
        func schema(of version: CompiledSchema) -> TableSchema? {
            version.type == declared.generator.type ? TableSchema(version, in: mode) : nil
        }
        self.declared = declared
        (current, merged) = (versions[position], declared)
        newestNumber = versions.last?.registered.version ?? 0
        // A version that the topic names has the fields of the earlier ones. In plain JSON, records need not fit those.
        if declared.generator != .plainJSON, !topic.declares(current) {
            for older in versions[..<position].reversed().compactMap(schema) {
                merged.addMissingFields(of: older)
            }
        }
        var own: TableSchema = declared
        for version in versions[(position + 1)...] {
            guard let later = schema(of: version) else { continue }
            merged = later.merging(merged, declared: declared)
            contestedNames = merged.names(lackedOf: later)
            if later.names(lackedOf: merged).isEmpty { (current, own) = (version, later) }
        }
        lackedNames = own.names(lackedOf: merged)
        if declared.generator == .plainJSON { plainSchema = own }
    }

    /// The struct of the columns as readers get them; a column is required if no row lacks it and each writer must give it.
    package var root: DeclaredColumn {
        let required: Set<String> = Set(declared.fields.filter(\.isRequired).map(\.name))
        var root: DeclaredColumn = DeclaredColumn(
            name: "", kind: .struct, fields: (plainSchema ?? merged).fields)
        for (index, field) in root.fields.enumerated()
        where field.hasDefault || !required.contains(field.name) {
            root.fields[index].isRequired = false
        }
        return root
    }

    /// A topic names no live version if it is from below feature level 5, or if that version was deleted.
    fileprivate static func position(
        ofDeclaredIn versions: [CompiledSchema], of topic: TopicDefinition
    ) -> Int? {
        let mark: String.UTF8View = "\"\(TableSchema.droppedProperty)\"".utf8
        return versions.lastIndex(where: topic.declares)
            ?? versions.lastIndex { $0.registered.text.utf8.firstRange(of: mark) != nil }
            ?? versions.lastIndex { $0.recordName == SchemaGenerator.rootName(of: .value) }
            ?? (topic.rows.value == ColumnMode.latest.rawValue ? versions.indices.last : nil)
    }
}

extension TopicDefinition {
    fileprivate func declares(_ version: CompiledSchema) -> Bool {
        declaredVersion.map { $0.guid == version.registered.guid?.text } ?? false
    }
}

extension SubjectSupplier {
    /// Makes the table's schema the last version of a topic's values in plain JSON, all of which that version decodes.
    package func follow(_ topic: TopicDefinition) {
        guard topic.rows.value == ColumnMode.latest.rawValue else { return }
        lastVersion = { versions in
            guard let position = TableVersions.position(ofDeclaredIn: versions, of: topic),
                position < versions.count - 1, versions[position].type == .json
            else { return nil }
            return TableVersions(versions, of: topic)?.current
        }
    }
}
