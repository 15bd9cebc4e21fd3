import Encoding
import Fields
import KeyedTables
import SchemaCore

/// New values for some columns of a row, or for some fields of a struct.
///
/// A struct is patched field by field, so the fields that a patch does not name keep their bytes at any depth.
struct RowPatch {
    private typealias Entry = (part: Int, given: JSON, value: JSON)

    private let shape: WrittenColumn
    private var entries: [Entry] = []

    /// Finds the columns that the members name.
    init(_ members: [(String, JSON)], in shape: WrittenColumn) throws(DataError) {
        self.shape = shape
        entries.reserveCapacity(members.count)
        var entryOfField: [Int?] = Array(repeating: nil, count: shape.parts.count)
        for (name, given) in members {
            do throws(DataError) {
                guard let part = shape.position(of: name, expected: entries.count) else {
                    throw DataError(curedByWidening: "the table has no such column")
                }
                let column: WrittenColumn = shape.parts[part]
                let entry: Entry = (part, given, try column.fieldValue(of: given))
                guard column.kind != .extra || entry.value.isNull || entry.value.members != nil
                else {
                    throw DataError("it must be an object in JSON")
                }
                // A field whose type has changed has several columns, of which at most one has a value.
                guard let other = entryOfField[shape.fieldNumbers[part]] else {
                    entryOfField[shape.fieldNumbers[part]] = entries.count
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
        var fields: [(String, JSON)] = []
        fields.reserveCapacity(entries.count)
        for (part, _, value) in entries {
            if shape.parts[part].kind == .extra {
                fields += (value.members ?? []).filter { !shape.declares($0.0) }
            } else {
                fields.append((shape.parts[part].fieldName, value))
            }
        }
        return fields
    }

    var fieldValue: JSON { .object(fields) }

    /// Returns an object in JSON with the new values; with `removesNulls`, a member is removed instead of becoming null.
    func applied(toJSON text: [UInt8], removesNulls: Bool) throws(DataError) -> [UInt8] {
        var object: JSONObjectText = try JSONObjectText(text)
        for (part, given, value) in entries {
            let column: WrittenColumn = shape.parts[part]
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
    /// Its text as a record has it.
    var bytes: [UInt8] { Array(text(escaping: .minimal).utf8) }
}
