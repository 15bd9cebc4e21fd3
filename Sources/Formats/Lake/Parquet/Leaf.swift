/// A primitive field, which a Parquet file stores as one column.
///
/// Parquet flattens nested values by storing two levels with each entry. The *definition level* says
/// how much of the path to the leaf is present. The *repetition level* says which enclosing list or map
/// the entry continues, and is 0 for a new row.
///
/// Leaves are numbered from 0, depth first. On the path from the row to a leaf, each optional field
/// adds a definition level. Each list or map adds one more, for having an entry, and a repetition
/// level.
package struct Leaf: Hashable, Sendable {
    /// The id of its field.
    ///
    /// Both leaves of a Variant have the Variant's.
    package let id: Int
    /// The type of its field.
    package let type: ColumnType
    /// The names that lead to it in a file, such as `tags`, `list`, `element`.
    package let path: [String]
    /// The definition level of a value that is not null.
    package let definition: Int
    /// How many lists and maps it lies in.
    package let repetition: Int
    /// 1 for the value of a Variant, else 0.
    let part: Int
    /// The fields that it lies in, the outermost first, and then its own.
    let enclosures: [Enclosure]

    /// A field, with the levels at which it is present.
    struct Enclosure: Hashable {
        let id: Int
        let isStruct: Bool
        let definition: Int
        let repetition: Int
    }

    /// The leaves of a row with these fields.
    package static func all(of fields: [Field]) -> [Leaf] {
        var leaves: [Leaf] = []
        for field in fields { Nesting().collect(field, named: field.name, into: &leaves) }
        return leaves
    }

    private struct Nesting {
        var path: [String] = []
        var definition: Int = 0
        var repetition: Int = 0
        var enclosures: [Enclosure] = []

        func collect(_ field: Field, named name: String, into leaves: inout [Leaf]) {
            var inner = self
            inner.path.append(name)
            if !field.isRequired { inner.definition += 1 }
            let isStruct = if case .struct = field.type { true } else { false }
            inner.enclosures.append(
                Enclosure(
                    id: field.id, isStruct: isStruct, definition: inner.definition,
                    repetition: repetition))
            switch field.type {
            case .struct(let fields):
                for child in fields { inner.collect(child, named: child.name, into: &leaves) }
            case .list(let element):
                inner.repeating("list").collect(element, named: "element", into: &leaves)
            case .map(let key, let value):
                let entry = inner.repeating("key_value")
                entry.collect(key, named: "key", into: &leaves)
                entry.collect(value, named: "value", into: &leaves)
            case .variant:
                leaves.append(inner.leaf(of: field, part: 0, path: inner.path + ["metadata"]))
                leaves.append(inner.leaf(of: field, part: 1, path: inner.path + ["value"]))
            default: leaves.append(inner.leaf(of: field, part: 0, path: inner.path))
            }
        }

        private func repeating(_ name: String) -> Nesting {
            Nesting(
                path: path + [name], definition: definition + 1, repetition: repetition + 1,
                enclosures: enclosures)
        }

        private func leaf(of field: Field, part: Int, path: [String]) -> Leaf {
            Leaf(
                id: field.id, type: field.type, path: path, definition: definition,
                repetition: repetition, part: part, enclosures: enclosures)
        }
    }
}

/// How a file stores a value: `Type` in parquet.thrift.
enum PhysicalType: Int {
    case boolean = 0
    case int32 = 1
    case int64 = 2
    case float = 4
    case double = 5
    case byteArray = 6
    case fixedByteArray = 7

    /// See ``ColumnType/width``; nil if the schema tells it.
    var width: Int? {
        switch self {
        case .boolean: 1
        case .int32, .float: 4
        case .int64, .double: 8
        case .byteArray: 0
        case .fixedByteArray: nil
        }
    }
}

extension ColumnType {
    /// How a leaf of this type is stored.
    ///
    /// Decimals take the types that Iceberg prescribes.
    var physical: PhysicalType {
        switch self {
        case .boolean: .boolean
        case .int, .date, .decimal(...9, _): .int32
        case .long, .timestamp, .timestamptz, .decimal(...18, _): .int64
        case .float: .float
        case .double: .double
        case .decimal: .fixedByteArray
        case .string, .binary, .variant, .struct, .list, .map: .byteArray
        }
    }

    /// How many bytes a value takes in a buffer; 0 if each has its length before it.
    var width: Int {
        guard case .decimal(let precision, _) = self, precision > 18 else {
            return physical.width ?? 0
        }
        let limit = (0..<precision).reduce(1 as Int128) { power, _ in power * 10 }
        return (limit.bitWidth - limit.leadingZeroBitCount) / 8 + 1
    }
}
