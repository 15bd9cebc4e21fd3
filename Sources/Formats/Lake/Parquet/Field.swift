/// A column of a table, or a part of one.
package struct Field: Hashable, Sendable {
    /// Identifies the field in every file of the table, whatever its name and place.
    package var id: Int
    package var name: String
    package var type: ColumnType
    /// Whether it is never null.
    package var isRequired: Bool

    /// A field that may be null, unless it is required.
    package init(id: Int, name: String, type: ColumnType, isRequired: Bool = false) {
        self.id = id
        self.name = name
        self.type = type
        self.isRequired = isRequired
    }
}

extension [Field] {
    /// The field with this id, at any depth.
    package func field(id: Int) -> Field? {
        for field in self {
            if let found = field.id == id ? field : field.type.children.field(id: id) {
                return found
            }
        }
        return nil
    }
}

/// What a field holds.
///
/// The names are Iceberg's.
package indirect enum ColumnType: Hashable, Sendable {
    case boolean, int, long, float, double
    /// Days since 1970, as `Int32`.
    case date
    /// Microseconds since 1970 on a wall clock, as `Int64`.
    case timestamp
    /// Microseconds since 1970 in UTC, as `Int64`.
    case timestamptz
    /// Valid UTF-8.
    case string
    case binary
    /// An `Int128` of at most `precision` digits, from 1 to 38, of which `scale` follow the point.
    case decimal(precision: Int, scale: Int)
    /// An unshredded Variant.
    ///
    /// It has two leaves of bytes: its metadata, then its value.
    case variant
    /// At least one field.
    case `struct`([Field])
    /// Files name the element `element`, whatever its name is here.
    case list(Field)
    /// Files name these `key` and `value`.
    ///
    /// The key must be required.
    case map(key: Field, value: Field)

    /// The fields directly inside it.
    package var children: [Field] {
        switch self {
        case .struct(let fields): fields
        case .list(let element): [element]
        case .map(let key, let value): [key, value]
        default: []
        }
    }

    /// How many leaves it has in a file.
    package var leafCount: Int {
        switch self {
        case .struct(let fields): fields.reduce(0) { $0 + $1.type.leafCount }
        case .list(let element): element.type.leafCount
        case .map(let key, let value): key.type.leafCount + value.type.leafCount
        case .variant: 2
        default: 1
        }
    }
}
