import Configuration
import Iceberg
import Parquet

/// The columns of a history follow from those of its table, and so do their ids.
extension TableHistory {
    /// The first columns of every history; no column of its table gets these names.
    static let ownFields: [Field] = [
        Field(id: 1, name: "__change", type: .string, isRequired: true),
        Field(id: 2, name: "__commit", type: .long, isRequired: true),
    ]

    /// `__partition`, `__leader_epoch`, `__offset`, `__timestamp` and `__key`, which have the ids 1 to 5.
    static func placeColumns(in fields: [Field]) -> ArraySlice<Field> {
        fields.drop { $0.id != 1 }.prefix(5)
    }

    /// What the names of its objects begin with in the table's folder.
    var subfolder: String { rawValue + "/" }

    /// The property of the table with the name of the history's metadata in that subfolder.
    var propertyName: String { "strom.history." + rawValue }

    func fields(for table: [Field]) -> [Field] {
        guard self == .binlog else {
            return Self.ownFields + table.map(FieldNumbering.shifted.field)
        }
        var fields: [Field] =
            Self.ownFields + Self.placeColumns(in: table).map(FieldNumbering.shifted.field)
        for (copy, name) in [(FieldNumbering.before, "before"), (.after, "after")] {
            var row = table.map(copy.field)
            for index in row.indices { row[index].isRequired = false }
            fields.append(Field(id: copy.id(0), name: name, type: .struct(row)))
        }
        return fields
    }

    /// Returns the history's highest field id, given that of its table.
    func lastFieldID(for table: Int) -> Int {
        (self == .binlog ? FieldNumbering.after : .shifted).id(table)
    }
}

/// The ids that one copy of a table's columns has in a history.
struct FieldNumbering {
    private let factor: Int
    private let shift: Int

    fileprivate static let shifted = FieldNumbering(factor: 1, shift: 2)
    fileprivate static let before = FieldNumbering(factor: 2, shift: 8)
    fileprivate static let after = FieldNumbering(factor: 2, shift: 9)

    /// The whole copies in a row of a history, or of the table itself.
    static func all(in table: TableMetadata) -> [FieldNumbering] {
        switch table.properties[TableMetadata.modeName].flatMap(TableHistory.init) {
        case nil: [FieldNumbering(factor: 1, shift: 0)]
        case .changelog?: [shifted]
        case .binlog?: [before, after]
        }
    }

    func id(_ original: Int) -> Int { factor * original + shift }

    fileprivate func field(_ original: Field) -> Field {
        var field = original
        field.id = id(original.id)
        let parts = original.type.children.map(self.field)
        switch original.type {
        case .struct: field.type = .struct(parts)
        case .list: field.type = .list(parts[0])
        case .map: field.type = .map(key: parts[0], value: parts[1])
        default: break
        }
        return field
    }
}
