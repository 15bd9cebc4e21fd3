import Parquet

/// The columns of every record, in their order.
///
/// In mapping 1, their ids are those that an Iceberg catalog assigns to a new table: top-level columns first, then nested fields.
package enum RecordColumn: Int, CaseIterable {
    case partition, leaderEpoch, offset, timestamp, key, headers, value, schemaID, error
    /// From mapping 2 on.
    case schemaName

    /// The ids of the two fields of a header.
    package static let headerIDs: (name: Int, value: Int) = (11, 12)

    /// The columns of a table with this version of the mapping.
    static func all(mapping: Int) -> [RecordColumn] { allCases.dropLast(mapping > 1 ? 0 : 1) }

    /// Their highest field id, including the fields inside them.
    static func lastID(mapping: Int) -> Int { mapping > 1 ? 13 : 12 }

    package var id: Int { self == .schemaName ? 13 : rawValue + 1 }

    var field: Field {
        let (name, type): (String, ColumnType) =
            switch self {
            case .partition: ("__partition", .int)
            case .leaderEpoch: ("__leader_epoch", .int)
            case .offset: ("__offset", .long)
            case .timestamp: ("__timestamp", .timestamptz)
            case .key: ("__key", .binary)
            case .headers: ("__headers", .list(Self.header))
            case .value: ("__value", .binary)
            case .schemaID: ("__schema_id", .int)
            case .error: ("__error", .string)
            case .schemaName: ("__schema_name", .string)
            }
        return Field(id: id, name: name, type: type, isRequired: rawValue <= Self.offset.rawValue)
    }

    /// Its first leaf, in a table whose decoded key has these leaves.
    func leaf(around key: Range<Int>) -> Int {
        let distance = rawValue &- Self.headers.rawValue
        return distance < 0
            ? key.lowerBound &+ distance : key.upperBound &+ distance &+ min(distance, 1)
    }

    private static var header: Field {
        let parts = [
            Field(id: headerIDs.name, name: "key", type: .string),
            Field(id: headerIDs.value, name: "value", type: .binary),
        ]
        return Field(id: 10, name: "element", type: .struct(parts))
    }
}
