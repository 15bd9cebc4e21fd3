import Protobuf
import SchemaCore

/// Says which columns the fields of a Protobuf message become.
struct ProtobufMapping {
    private let types: TypeTable
    private let version: MappingVersion
    private var budget: ColumnBudget
    /// The messages around the field at hand.
    private var path: [Int] = []

    init(_ types: TypeTable, _ version: MappingVersion, _ budget: ColumnBudget) {
        self.types = types
        self.version = version
        self.budget = budget
    }

    /// Maps a message; `depth` is 0 if its fields are top-level columns.
    mutating func message(_ index: Int, depth: Int) throws(SchemaError) -> SourceField {
        let layout = types.messages[index]
        var field = try content(index, depth: depth)
        field.label = layout.fullName
        field.step.type = index
        field.step.isPrintedAsString = layout.form == .duration || layout.form == .fieldMask
        return field
    }

    /// The one cell that the fields of a message make together; nil for most messages.
    private func cell(of layout: MessageLayout) -> (Column.Kind, Step.Action)? {
        if layout.form == .timestamp { return (.timestamptz, .timestamp) }
        guard version == .second,
            layout.fields.enumerated().allSatisfy({ $1.number == $0 + 1 && !$1.isRepeated })
        else { return nil }
        switch (layout.fullName, layout.fields.map(\.type)) {
        case ("google.type.Date", [.int32, .int32, .int32]): return (.date, .civilDate)
        case ("google.type.TimeOfDay", [.int32, .int32, .int32, .int32]):
            return (.timeMicros, .civilTime)
        case ("confluent.type.Decimal", [.bytes, .uint32, .int32]): return (.string, .scaled)
        // Confluent's converter keeps only the last part of a struct's name.
        case (let name, [.int32, .bytes]) where name.hasSuffix(".VariableScaleDecimal"):
            return (.string, .scaled)
        default: return nil
        }
    }

    private mutating func content(_ index: Int, depth: Int) throws(SchemaError) -> SourceField {
        let layout = types.messages[index]
        if let (kind, action) = cell(of: layout) {
            var field = try budget.leaf(kind, action)
            field.parts = layout.fields.map { part in
                var number = SourceField(.long, .long)
                number.step.number = part.number
                number.step.wire = part.type.wireType
                return number
            }
            return field
        }
        switch layout.form {
        case .wrapper?:
            let inner = try implied(layout.fields[0], depth: depth)
            var field = SourceField(inner.kind, .wrapper, parts: [inner])
            field.digits = inner.digits
            return field
        case .any?, .structure?, .list?, .value?,
            _ where layout.fields.isEmpty:
            return try budget.leaf(.json, .json)
        case .timestamp?, .duration?, .fieldMask?, nil: break
        }
        // One level is kept free for a repeated field, because only a whole message can fall back to JSON text.
        guard depth < ColumnBudget.maxDepth, path.count < budget.maxRecordDepth,
            !path.contains(index)
        else { return try budget.cut(index) }
        path.append(index)
        defer { path.removeLast() }
        var record = SourceField(.record, .record)
        var oneofs: [Int: Int] = [:]
        for field in layout.fields {
            let name = field.isExtension ? String(field.name.dropFirst().dropLast()) : field.name
            var part = try self.field(field, depth: depth + 1)
                .numbered(field.number, name: name, in: layout.fullName)
            if field.isExtension { part.otherNames = [Array(field.name.utf8)] }
            part.step.isRequired = field.isRequired
            part.step.isImplied = field.omitsZero
            if let oneof = field.oneof {
                part.step.oneof = oneofs[oneof] ?? oneofs.count
                oneofs[oneof] = part.step.oneof
            }
            record.parts.append(try budget.counted(part))
        }
        record.step.oneofCount = oneofs.count
        return record
    }

    private mutating func field(_ field: FieldLayout, depth: Int) throws(SchemaError) -> SourceField
    {
        guard field.isRepeated else { return try single(field, depth: depth) }
        var outer = field.isMap ? SourceField(.map, .map) : SourceField(.list, .list)
        outer.step.wire = field.type.wireType
        guard field.isMap else {
            outer.parts = [try single(field, depth: depth + 1)]
            return outer
        }
        for part in types.messages[field.target].fields {
            outer.parts.append(try implied(part, depth: depth + 1))
        }
        return outer
    }

    /// A field of a map's entry or of a wrapper: it is zero if it is left out.
    private mutating func implied(_ layout: FieldLayout, depth: Int) throws(SchemaError)
        -> SourceField
    {
        var field = try single(layout, depth: depth)
        field.step.number = layout.number
        field.step.isImplied = true
        return field
    }

    private mutating func single(_ layout: FieldLayout, depth: Int) throws(SchemaError)
        -> SourceField
    {
        var field: SourceField
        switch layout.type {
        case .message, .group: field = try message(layout.target, depth: depth)
        case .double: field = try budget.leaf(.double, .double)
        case .float: field = try budget.leaf(.float, .float)
        case .bool: field = try budget.leaf(.boolean, .boolean)
        case .string: field = try budget.leaf(.string, .string)
        case .bytes: field = try budget.leaf(.binary, .bytes)
        case .uint64, .fixed64:
            field = try budget.leaf(.decimal, .decimal)
            field.digits.precision = 20
        case .enumeration:
            field = try budget.leaf(.string, .symbol)
            field.step.type = layout.target
        case .int64, .sfixed64: field = try budget.leaf(.long, .long)
        case .int32, .uint32, .sint32, .sint64, .fixed32, .sfixed32:
            field = try budget.leaf(.long, .int)
        }
        field.step.fieldType = layout.type
        field.step.wire = layout.type.wireType
        if version == .second { Self.apply(layout.parameters, to: &field) }
        return field
    }

    private static func apply(_ parameters: [String: String], to field: inout SourceField) {
        switch field.step.action {
        case .scaled:
            ConnectType.applyDecimal(
                .scaled, precision: parameters["precision"], scale: parameters["scale"], to: &field)
        case .wrapper:
            apply(parameters, to: &field.parts[0])
            field.kind = field.parts[0].kind
        default: ConnectType.apply(parameters["connect.name"], to: &field)
        }
    }
}
