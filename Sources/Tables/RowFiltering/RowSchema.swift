import Fields
import LakeColumns
import Protobuf
import SchemaFormats

/// What the schema of a row's value tells a filter that the columns do not.
struct RowSchema {
    /// What a record can have where its row has nothing.
    enum Loss {
        case zero(among: [String])
        case anyValue
    }

    /// Whether the value is not a record; nil if that depends on the Protobuf message, or if the schema is missing.
    private(set) var isWhole: Bool?
    /// The paths for which a record can have a value although its row has none.
    ///
    /// JSON text lacks Protobuf's zeros and the names and defaults of other versions, and mapping 1 lacks defaults.
    private(set) var lossyPaths: [Int: Loss] = [:]

    init(_ id: Int32, by supplier: any SchemaSupplier, ways: [ColumnFields.Ways], mapping: Int)
        throws
    {
        guard case .found(let schema, _) = try supplier.schema(.id(id), mustBelong: false) else {
            return
        }
        // A key has one column, whatever its type.
        var alone = TableColumns(mapping: mapping)
        alone.evolve(for: SchemaUse(.key, nil), schema: schema)
        let protobuf = schema as? ProtobufSchema
        if protobuf == nil { isWhole = alone[.key].first.map { $0.kind != .record } }
        let lineage = try supplier.lineage(of: .id(id), recordName: nil)
        for (path, own) in ways.enumerated() where !own.steps.isEmpty {
            let inherited: [String] = lineage?.inheritance(of: [own.steps]) ?? []
            let entersText: Bool = own.all.contains { !$0.rest.isEmpty }
            let lacksDefault: Bool = mapping == 1 && inherited.contains { $0.contains("=") }
            if lacksDefault || entersText && !inherited.isEmpty {
                lossyPaths[path] = .anyValue
            } else if entersText, let protobuf {
                let names: [String] = protobuf.types.enums.compactMap { $0.names[0] }
                lossyPaths[path] = .zero(among: ["0", "", "false"] + names)
            }
        }
    }
}
