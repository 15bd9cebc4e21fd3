import Encoding
import Fields
import SchemaCore

/// A column with what a writer needs of it: the name of its field, and its parts by the names that a row may give them.
struct WrittenColumn {
    let kind: Column.Kind
    /// The name of its field in the newest schema that has it.
    let fieldName: String
    let parts: [WrittenColumn]
    /// For each part, the position of the first part that has the same field.
    let fieldNumbers: [Int]
    private let names: [String]
    /// Nil for the row itself.
    private let fit: ScalarFit?
    /// Names are compared as bytes, because `String` treats composed and decomposed accents as equal.
    private var positions: [[UInt8]: Int] = [:]

    /// Creates a column with these parts; without `column`, it is the row.
    init(
        _ column: Column? = nil, parts: [Column], declared: DeclaredColumn?,
        _ readCell: @escaping CellReader
    ) {
        kind = column?.kind ?? .record
        fieldName = column.map { $0.sourceNames.last ?? $0.name } ?? ""
        fit = column.map {
            ScalarFit(column: $0, readCell: readCell, isInt: declared?.kind == .int)
        }
        self.parts = parts.enumerated().map { position, part in
            let own: DeclaredColumn? =
                declared?.kind == .struct
                ? declared?.field(of: part) : declared?.fields.dropFirst(position).first
            return WrittenColumn(part, parts: part.parts, declared: own, readCell)
        }
        names = parts.map(\.name)
        let fieldNames: [[UInt8]] = self.parts.map { Array($0.fieldName.utf8) }
        let firsts: [[UInt8]: Int] = Dictionary(zip(fieldNames, 0...), uniquingKeysWith: min)
        fieldNumbers = fieldNames.compactMap { firsts[$0] }
        for (position, part) in parts.enumerated() {
            for name in part.sourceNames { positions[Array(name.utf8)] = position }
        }
        for (position, part) in parts.enumerated() { positions[Array(part.name.utf8)] = position }
    }

    subscript(name: String) -> WrittenColumn? { position(of: name).map { parts[$0] } }

    /// Finds a part by its name, and tries `expected` first because most rows name their columns in order.
    func position(of name: String, expected: Int = 0) -> Int? {
        expected < names.count && names[expected].utf8.elementsEqual(name.utf8)
            ? expected : positions[Array(name.utf8)]
    }

    /// Whether one of its fields, other than `__extra`, has this name in the schema.
    func declares(_ name: String) -> Bool {
        self[name].map { $0.kind != .extra && $0.fieldName.utf8.elementsEqual(name.utf8) } ?? false
    }

    /// Adds null for each field that a struct lacks at any depth, so that a patch with it replaces the whole struct.
    func completing(_ value: JSON) -> JSON {
        guard kind == .record, let members = value.members else { return value }
        let given: Set<Int> = Set(members.compactMap { position(of: $0.0) })
        return .object(
            members.map { ($0, self[$0]?.completing($1) ?? $1) }
                + names.indices.filter { !given.contains($0) }.map { (names[$0], .null) })
    }

    /// Whether these names leave out one of its fields.
    func hasField(besides names: [String]) -> Bool {
        Set(names.compactMap { position(of: $0).map { fieldNumbers[$0] } }) != Set(fieldNumbers)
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
        default: return try fit?.value(of: value) ?? value
        }
    }
}
