import ClusterMetadata
import Configuration
import Encoding
import Fields
import KeyedTables
import LakeColumns
import SchemaClient
import SchemaCore
import SchemaFormats

/// Serializes the values of a key's columns into the bytes that the topic's producers would write for that key.
final class TypedKeySerializer {
    /// Why the last key had no encoding.
    private(set) var misfit: String = "the topic has no schema for keys"
    private let table: OpenTable
    /// Empty for `__key`.
    private let columns: [Column]
    /// For the forms that the topic has, the commonest first, and then for the versions of its subject.
    private var writers: [KeyWriter] = []
    /// Whether a version may lack a field that is null.
    private var mayOmitNulls: Bool = false

    init(of names: [String], in table: OpenTable, _ forms: KeyForms) throws {
        self.table = table
        columns = table.keyColumns(named: names)
        guard !columns.isEmpty, table.modes.key.usesSchemas else { return }
        let schemas: KeySchemas = KeySchemas { try table.supplier(of: .key).schemas.get() }
        guard table.modes.key != .latest else {
            writers = try forms.commonest.compactMap { use in
                guard let form = use.form, form.frame.isEmpty || form.isJSON else { return nil }
                return try schemas.writer(of: form, escapesText: use.escapesText)
            }
            if let newest = try table.newestSchema(of: .key) {
                writers.append(KeyWriter(plain: newest))
            }
            return
        }
        let versions: [CompiledSchema] = try table.supplier(of: .key).schemas.get().versions()
        // An empty topic gets the first version, as it has from the connectors of 0.3.0.
        let registered: [KeyForm] =
            (versions.prefix(forms.commonest.isEmpty ? 1 : 0) + versions.reversed()).compactMap {
                version in
                version.registered.id.map {
                    KeyForm(
                        frame: SchemaFrame(.id($0), message: version.type == .protobuf ? [0] : [])
                            .bytes)
                }
            }
        writers = try forms.commonest.compactMap { use in
            try use.form.flatMap { try schemas.writer(of: $0, escapesText: use.escapesText) }
        }
        writers += try registered.compactMap { try schemas.writer(of: $0, escapesText: false) }
        mayOmitNulls = versions.count > 1
    }

    /// Gives the bytes of ``encoding(of:)`` to the keys that it takes.
    var plan: KeyPlan? { writers.first?.plan(for: columns) }

    /// Whether its keys are JSON with a time or a double, which stored keys may spell in another way than it does.
    var hasSpellings: Bool { spellsValues && columns.contains(where: \.hasSpellings) }

    /// Only an index finds the row that a producer has written in another spelling than the usual one.
    private var spellsValues: Bool {
        writers.first?.writesJSON == true
            && (table.hasIndex || table.configuration.definition.isCreatedTable)
    }

    /// Returns the values of a key in the usual spelling, which depends only on what they mean.
    func usual(_ values: [JSON]) -> [JSON] {
        guard table.hasExactKeys ? spellsValues : hasSpellings else { return values }
        return zip(values, columns).map { $0.spelled(as: $1) }
    }

    /// Returns the values in each spelling that a stored key may have, the usual one first; `found` are those of the topic's keys.
    func spellings(of values: [JSON], among found: [KeySpelling]) -> [[JSON]] {
        var seen: Set<String> = []
        let all: [[JSON]] = (KeySpelling.all + found).map { spelling in
            zip(values, columns).map { $0.spelled(as: $1, spelling) }
        }
        return (all + [values]).filter { seen.insert(JSON.array($0).text).inserted }
    }

    /// Serializes values as they are spelled; nil if no form can hold the key.
    func encoding(of values: [JSON]) throws -> SerializedKey? {
        guard !columns.isEmpty else {
            misfit = "it is no string in Base64"
            return values[0].string.flatMap { Base64.bytes($0) }.map { SerializedKey($0) }
        }
        guard table.modes.key.usesSchemas else {
            misfit = "it is null"
            return values[0] == .null ? nil : SerializedKey(Array(values[0].plainText.utf8))
        }
        let values: [JSON] =
            table.hasExactKeys && spellsValues
            ? values : zip(values, columns).map { $0.withNulls(for: $1) }
        let named: JSON = table.key(values, of: columns)
        let short: JSON? =
            mayOmitNulls ? named.members.map { .object($0.filter { $0.1 != .null }) } : nil
        var first: String?
        for writer in writers {
            for case let key? in [
                named, short, table.key(values, of: columns, hasFirstNames: true),
            ] {
                do { return try writer.spell(key) } catch let error as DataError {
                    first = first ?? "\(error)"
                }
            }
        }
        misfit = first ?? misfit
        return nil
    }
}

extension JSON {
    /// Adds the fields of a column's structs that it leaves out; they are null, whatever their defaults are.
    fileprivate func withNulls(for column: Column) -> JSON {
        switch (self, column.kind) {
        case (.array(let items), .list):
            return .array(items.map { $0.withNulls(for: column.parts[0]) })
        case (.object(let members), .map):
            return .object(members.map { ($0, $1.withNulls(for: column.parts[1])) })
        case (.object(let members), .record):
            let given: [(String, JSON)] = members.map { name, member in
                (
                    name,
                    column.parts.first { $0.sourceNames.contains(name) }.map(member.withNulls)
                        ?? member
                )
            }
            let missing: [Column] = column.parts.filter { part in
                part.kind != .extra && !members.contains { part.sourceNames.contains($0.0) }
            }
            return .object(given + missing.map { ($0.sourceNames.last ?? $0.name, .null) })
        default: return self
        }
    }
}
