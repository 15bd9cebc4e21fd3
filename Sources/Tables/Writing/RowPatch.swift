import Encoding
import Fields
import KeyedTables
import SchemaCore

/// A column with what a writer needs of it: the name of its field, and its parts by the names that a row may give them.
struct WrittenColumn {
    let kind: Column.Kind
    /// The name of its field in the newest schema that has it.
    let fieldName: String
    let parts: [WrittenColumn]
    /// Names are compared as bytes, because `String` treats composed and decomposed accents as equal.
    private var positions: [[UInt8]: Int] = [:]

    /// Creates the struct whose fields are these columns.
    init(kind: Column.Kind = .record, fieldName: String = "", parts: [Column]) {
        self.kind = kind
        self.fieldName = fieldName
        self.parts = parts.map {
            WrittenColumn(kind: $0.kind, fieldName: $0.sourceNames.last ?? $0.name, parts: $0.parts)
        }
        for (position, part) in parts.enumerated() {
            for name in part.aliases + part.sourceNames { positions[Array(name.utf8)] = position }
        }
        for (position, part) in parts.enumerated() { positions[Array(part.name.utf8)] = position }
    }

    subscript(name: String) -> WrittenColumn? { positions[Array(name.utf8)].map { parts[$0] } }

    /// Whether one of its fields, other than `__extra`, has this name in the schema.
    func declares(_ name: String) -> Bool {
        self[name].map { $0.kind != .extra && $0.fieldName.utf8.elementsEqual(name.utf8) } ?? false
    }

    /// Turns a value of the column into the JSON of its field.
    func fieldValue(of value: JSON) throws(DataError) -> JSON {
        switch (kind, value) {
        // Readers get such a column as a text in JSON.
        case (.json, .string(let text)), (.extra, .string(let text)):
            return (try? JSON.read(Array(text.utf8), numbers: .exact)) ?? value
        case (.record, .object(let members)): return try RowPatch(members, in: self).fieldValue
        case (.union, .object(let members)):
            let branches: [(String, JSON)] = try RowPatch(members, in: self).fields.filter {
                !$1.isNull
            }
            guard branches.count <= 1 else {
                throw DataError("only one branch of a union can have a value")
            }
            return branches.isEmpty ? .null : .object(branches)
        case (.list, .array(let items)): return .array(try items.map(parts[0].fieldValue))
        case (.map, .object(let members)):
            return .object(
                try members.map { name, member throws(DataError) in
                    (name, try parts[1].fieldValue(of: member))
                })
        default: return value
        }
    }
}

/// New values for some columns of a row, or for some fields of a struct.
///
/// A struct is patched field by field, so the fields that a patch does not name keep their bytes at any depth.
struct RowPatch {
    private typealias Entry = (column: WrittenColumn, given: JSON, value: JSON)

    private let shape: WrittenColumn
    private var entries: [Entry] = []

    /// Finds the columns that the members name.
    init(_ members: [(String, JSON)], in shape: WrittenColumn) throws(DataError) {
        self.shape = shape
        var positions: [[UInt8]: Int] = [:]
        for (name, given) in members {
            do throws(DataError) {
                guard let column = shape[name] else {
                    throw DataError("the table has no such column")
                }
                let entry: Entry = (column, given, try column.fieldValue(of: given))
                guard column.kind != .extra || entry.value.isNull || entry.value.members != nil
                else {
                    throw DataError("it must be an object in JSON")
                }
                // A field whose type has changed has several columns, of which at most one has a value.
                guard let other = positions[Array(column.fieldName.utf8)] else {
                    positions[Array(column.fieldName.utf8)] = entries.count
                    entries.append(entry)
                    continue
                }
                guard given.isNull || entries[other].given.isNull else {
                    throw DataError("it is given twice")
                }
                if !given.isNull { entries[other] = entry }
            } catch {
                throw error.inside(field: String(name.prefix(200)))
            }
        }
    }

    /// The new values by the names of their fields; the members of `__extra` stand beside the others.
    var fields: [(String, JSON)] {
        entries.flatMap { entry in
            entry.column.kind == .extra
                ? (entry.value.members ?? []).filter { !shape.declares($0.0) }
                : [(entry.column.fieldName, entry.value)]
        }
    }

    var fieldValue: JSON { .object(fields) }

    /// Returns an object in JSON with the new values; with `removesNulls`, a member is removed instead of becoming null.
    func applied(toJSON text: [UInt8], removesNulls: Bool) throws(DataError) -> [UInt8] {
        var object: JSONObjectText = try JSONObjectText(text)
        for (column, given, value) in entries {
            let old: [UInt8]? = object[column.fieldName]
            if column.kind == .extra {
                object.removeMembers { !shape.declares($0) }
                for (name, member) in value.members ?? [] where !shape.declares(name) {
                    object[name] = member.bytes
                }
            } else if column.kind == .record, let members = given.members,
                case let isObject = old?.first == UInt8(ascii: "{"), isObject || removesNulls
            {
                object[column.fieldName] = try RowPatch(members, in: column).applied(
                    toJSON: (isObject ? old : nil) ?? Array("{}".utf8), removesNulls: removesNulls)
            } else {
                object[column.fieldName] =
                    value.isNull && (removesNulls || old == nil) ? nil : value.bytes
            }
        }
        return object.bytes
    }
}

extension JSON {
    var isNull: Bool { if case .null = self { true } else { false } }

    /// Its text as a record has it.
    var bytes: [UInt8] { Array(text(escaping: .minimal).utf8) }
}
