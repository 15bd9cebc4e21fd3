import SchemaClient
import SchemaCore
import SchemaFormats

/// A schema to which a record's identifier resolves, with the facts that a ``RecordRule`` checks.
///
/// Ids are unique only within a context, so one identifier can resolve to several schemas.
package struct ResolvedSchema: Sendable {
    /// The subjects, without their context, in which it is a version that is not deleted.
    ///
    /// For a rule that names its subject, that one at most.
    private(set) var subjects: Set<[UInt8]> = []
    /// Nil for a language that only another registry knows.
    private(set) var type: SchemaType?
    /// Nil if the rule does not need it, or if it cannot be parsed.
    private(set) var schema: (any Schema)?
    /// The bytes of its text, and of those that it refers to.
    private(set) var size: Int = 0
    private(set) var isBareBytes: Bool = false

    /// Resolves an identifier in each context that has it, the default context first, as consumers do.
    static func all(
        _ identifier: SchemaIdentifier, for rule: RecordRule, in state: RegistryState,
        _ cache: SchemaCache
    )
        -> [ResolvedSchema]
    {
        var all: [ResolvedSchema] = []
        for context in state.contexts {
            let ids = state.table.ids(identifier, in: context)
            for id in ids where !state.table.holders(of: id, in: context).isEmpty {
                all.append(ResolvedSchema(id, in: context, for: rule, state, cache))
            }
        }
        return all
    }

    private init(
        _ id: Int32, in context: Subject, for rule: RecordRule, _ state: RegistryState,
        _ cache: SchemaCache
    ) {
        var versions: [Version]
        if case .subject(let name) = rule.naming {
            let subject = state.settings.resolvingAlias(Subject(name, in: context))
            versions = subject.context == context ? state.table.versions(of: subject) : []
        } else {
            versions = state.table.holders(of: id, in: context).compactMap { state.table[$0] }
        }
        versions = versions.filter { $0.id == id && !$0.isDeleted }
        subjects = Set(versions.map { Array($0.subject.name.utf8) })
        // A deleted version still provides the name of its records.
        let holder = state.table.holders(of: id, in: context).first.flatMap { state.table[$0] }
        if case .subject = rule.naming, versions.isEmpty { return }
        guard let version = versions.first ?? holder else { return }
        let definition = version.schema.definition
        type = SchemaType(rawValue: definition.type)
        guard rule.needsParsing || type == .protobuf,
            let parsed = try? ParsedSchemas.parse(
                definition, of: version.subject, in: state.table, cache)
        else { return }
        (schema, size) = parsed
        isBareBytes = type == .avro && BareBytesCodec.isNeeded(by: definition.text)
    }
}
