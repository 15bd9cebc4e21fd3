package import Parquet

/// A field with its place among the leaves and the levels of a `RowGroup`.
package struct LeveledField {
    package var field: Field
    /// Its first leaf, whose levels tell where it is null or has an entry.
    package let leaf: Int
    /// The definition level from which on it is not null.
    package let definition: Int
    /// The levels at which the innermost list or map around it has an entry.
    let entry: (repetition: Int, definition: Int)

    /// The columns of rows with these fields.
    package static func all(of fields: [Field]) -> [LeveledField] {
        LeveledField(
            field: Field(id: 0, name: "", type: .struct(fields)), leaf: 0, definition: 0,
            entry: (0, 0)
        ).children
    }

    /// The fields inside it, as Arrow has them: a map is a list of structs, and a Variant is a struct.
    package var children: [LeveledField] {
        var parts: [Field] = field.type.children
        var inner: (repetition: Int, definition: Int)?
        switch field.type {
        case .variant:
            parts = ["metadata", "value"].map {
                Field(id: 0, name: $0, type: .binary, isRequired: true)
            }
        case .map:
            parts = [Field(id: 0, name: "entries", type: .struct(parts), isRequired: true)]
            inner = (entry.repetition + 1, definition + 1)
        case .list: inner = (entry.repetition + 1, definition + 1)
        default: break
        }
        var next: Int = leaf
        return parts.map { part in
            defer { next += part.type.leafCount }
            let own: Int = (inner?.definition ?? definition) + (part.isRequired ? 0 : 1)
            return LeveledField(field: part, leaf: next, definition: own, entry: inner ?? entry)
        }
    }

    /// The table `Field` of Arrow's Schema.fbs; the fields with the ids in `texts` are strings.
    func description(texts: Set<Int>) -> FlatValue {
        let isText: Bool = texts.contains(field.id)
        let (tag, details): (Int, [FlatValue?]) =
            switch isText ? .string : field.type {
            case .int: (2, [.number(32), .number(1)])
            case .long: (2, [.number(64), .number(1)])
            case .float: (3, [.number(1)])
            case .double: (3, [.number(2)])
            case .binary: (4, [])
            case .string: (5, [])
            case .boolean: (6, [])
            case .decimal(let precision, let scale):
                (7, [.number(precision), .number(scale), .number(128)])
            case .date: (8, [.number(0)])
            case .timestamp: (10, [.number(2)])
            case .timestamptz: (10, [.number(2), .text("UTC")])
            case .list: (12, [])
            case .struct, .variant: (13, [])
            case .map: (17, [])
            }
        let isNullable: Int = definition > entry.definition ? 1 : 0
        return .table([
            .text(field.name), .number(isNullable), .number(tag), .table(details), nil,
            .tables(isText ? [] : children.map { $0.description(texts: texts) }),
        ])
    }
}
