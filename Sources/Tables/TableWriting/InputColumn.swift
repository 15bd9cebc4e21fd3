import Encoding
import Fields
import SchemaCore

/// A column as a row of a call gives it: its parts by all their names, and the field of the schema that gets its value.
struct InputColumn {
    /// Nil for the row itself.
    let fit: ScalarFit?
    let kind: Column.Kind
    /// The name of its field in the newest schema that has it.
    let fieldName: String
    let parts: [InputColumn]
    /// For each part, the position of the first part that has the same field.
    let fieldNumbers: [Int]
    /// Names are compared as bytes, because `String` treats composed and decomposed accents as equal.
    private var positions: [[UInt8]: Int] = [:]

    /// Creates a column with these parts; without `column`, it is the row.
    init(
        _ column: Column? = nil, parts: [Column], declared: DeclaredColumn?,
        _ readCell: @escaping CellReader
    ) {
        kind = column?.isVariant == true ? .variant : column?.kind ?? .record
        fieldName = column.map { $0.sourceNames.last ?? $0.name } ?? ""
        fit = column.map {
            ScalarFit(column: $0, readCell: readCell, isInt: declared?.kind == .int)
        }
        self.parts = parts.enumerated().map { position, part in
            let own: DeclaredColumn? =
                declared?.kind == .struct
                ? declared?.field(of: part) : declared?.fields.dropFirst(position).first
            return InputColumn(part, parts: part.parts, declared: own, readCell)
        }
        let fieldNames: [[UInt8]] = self.parts.map { Array($0.fieldName.utf8) }
        let firsts: [[UInt8]: Int] = Dictionary(zip(fieldNames, 0...), uniquingKeysWith: min)
        fieldNumbers = fieldNames.compactMap { firsts[$0] }
        for (position, part) in parts.enumerated() {
            for name in part.sourceNames { positions[Array(name.utf8)] = position }
        }
        for (position, part) in parts.enumerated() { positions[Array(part.name.utf8)] = position }
    }

    subscript(name: String) -> InputColumn? { position(of: name).map { parts[$0] } }

    func position(of name: String) -> Int? { positions[Array(name.utf8)] }

    /// Whether one of its fields, other than `__extra`, has this name in the schema.
    private func declares(_ name: String) -> Bool {
        self[name].map { $0.kind != .extra && $0.fieldName.utf8.elementsEqual(name.utf8) } ?? false
    }

    /// Adds null for each field that a struct lacks at any depth, so that a patch with it replaces the whole struct.
    func completing(_ value: JSON) -> JSON {
        guard kind == .record, let members = value.members else { return value }
        let given: Set<Int> = Set(members.compactMap { position(of: $0.0) })
        return .object(
            members.map { ($0, self[$0]?.completing($1) ?? $1) }
                + parts.indices.filter { !given.contains($0) }.map {
                    (parts[$0].fit?.column.name ?? "", .null)
                })
    }

    /// Whether these names leave out one of its fields.
    func hasField(besides names: [String]) -> Bool {
        Set(names.compactMap { position(of: $0).map { fieldNumbers[$0] } }) != Set(fieldNumbers)
    }

    /// Returns the values of some parts by the names of their fields; the members of `__extra` stand beside the others.
    func fields(of members: [(String, JSON)]) throws(DataError) -> [(String, JSON)] {
        try entries(of: members).flatMap { part, _, value in
            part.kind == .extra
                ? (value.members ?? []).filter { !declares($0.0) } : [(part.fieldName, value)]
        }
    }

    /// Returns an object in JSON with new values, at any depth, in the place of the old ones; all other bytes stay.
    ///
    /// With `removesNulls`, a member is removed instead of becoming null.
    func setting(_ members: [(String, JSON)], in text: [UInt8], removesNulls: Bool)
        throws(DataError) -> [UInt8]
    {
        var object: Row = Row()
        guard object.split(json: unsafe text.span.bytes) else {
            let isObject: Bool = text.first { $0 > 0x20 } == UInt8(ascii: "{")
            throw DataError(isObject ? "it is not valid JSON" : "it is no object in JSON")
        }
        for (part, given, value) in try entries(of: members) {
            let old: [UInt8]? = object[part.fieldName]
            if part.kind == .extra {
                for cell in 0..<object.count where !declares(object.name(of: cell).string) {
                    object.remove(cell)
                }
                for (name, member) in value.members ?? [] where !declares(name) {
                    object[name] = member.bytes
                }
            } else if part.kind == .record, let members = given.members,
                case let isObject = old?.first == UInt8(ascii: "{"), isObject || removesNulls
            {
                object[part.fieldName] = try part.setting(
                    members, in: (isObject ? old : nil) ?? Array("{}".utf8),
                    removesNulls: removesNulls)
            } else {
                object[part.fieldName] =
                    value.isNull && (removesNulls || old == nil) ? nil : value.bytes
            }
        }
        return object.text
    }

    private typealias Entry = (part: InputColumn, given: JSON, value: JSON)

    /// Finds the parts that the members name, at most one for each field.
    private func entries(of members: [(String, JSON)]) throws(DataError) -> [Entry] {
        var entries: [Entry] = []
        var entryOfField: [Int: Int] = [:]
        for (name, given) in members {
            do throws(DataError) {
                guard let part = position(of: name) else {
                    throw DataError(curedByWidening: "the table has no such column")
                }
                let entry: Entry = (parts[part], given, try parts[part].fieldValue(of: given))
                guard entry.part.kind != .extra || entry.value.isNull || entry.value.members != nil
                else { throw DataError("it must be an object in JSON") }
                // A field whose type has changed has several columns, of which at most one has a value.
                guard let other = entryOfField[fieldNumbers[part]] else {
                    entryOfField[fieldNumbers[part]] = entries.count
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
        return entries
    }

    /// Turns a value of the column into the JSON of its field.
    private func fieldValue(of value: JSON) throws(DataError) -> JSON {
        switch (kind, value) {
        // Readers get such a column as a text in JSON.
        case (.json, .string(let text)), (.extra, .string(let text)):
            return (try? JSON.read(Array(text.utf8), numbers: .exact)) ?? value
        case (.variant, _) where !parts.isEmpty && !value.isNull:
            let stored: [(String, JSON)] = try Variant.fields(for: value)
            // Only a value with two members can be the struct itself, whose parts must be checked.
            if value.members?.count == 2 { return .object(try fields(of: stored)) }
            return .object(zip(parts, stored).map { ($0.fieldName, $1.1) })
        case (.record, .object(let members)): return .object(try fields(of: members))
        case (.union, .object(let members)):
            let branches: [(String, JSON)] = try fields(of: members).filter { !$1.isNull }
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
        default: return try fit?.value(of: value) ?? value
        }
    }
}
