/// A node of a file's schema: `SchemaElement` in parquet.thrift.
struct SchemaElement {
    enum Repetition: Int {
        case required, optional, repeated
    }

    let name: String
    var repetition: Repetition?
    var id: Int?
    var type: ColumnType?
    var childCount: Int = 0

    /// The schema of a file with these fields, depth first.
    static func all(of fields: [Field]) -> [SchemaElement] {
        var elements = [SchemaElement(name: "table", childCount: fields.count)]
        for field in fields { collect(field, named: field.name, into: &elements) }
        return elements
    }

    private static func collect(
        _ field: Field, named name: String, into elements: inout [SchemaElement]
    ) {
        var element = SchemaElement(
            name: name, repetition: field.isRequired ? .required : .optional, id: field.id,
            type: field.type)
        switch field.type {
        case .struct(let fields):
            precondition(!fields.isEmpty, "a struct without fields")
            element.childCount = fields.count
            elements.append(element)
            for child in fields { collect(child, named: child.name, into: &elements) }
        case .list(let item):
            element.childCount = 1
            elements += [
                element, SchemaElement(name: "list", repetition: .repeated, childCount: 1),
            ]
            collect(item, named: "element", into: &elements)
        case .map(let key, let value):
            element.childCount = 1
            let entry = SchemaElement(name: "key_value", repetition: .repeated, childCount: 2)
            elements += [element, entry]
            collect(key, named: "key", into: &elements)
            collect(value, named: "value", into: &elements)
        case .variant:
            element.childCount = 2
            elements.append(element)
            for part in ["metadata", "value"] {
                elements.append(SchemaElement(name: part, repetition: .required, type: .binary))
            }
        default: elements.append(element)
        }
    }

    func write(to thrift: inout ThriftWriter) {
        if let type, childCount == 0 {
            thrift.write(1, int32: type.physical.rawValue)
            if type.physical == .fixedByteArray { thrift.write(2, int32: type.width) }
        }
        if let repetition { thrift.write(3, int32: repetition.rawValue) }
        thrift.write(4, Array(name.utf8))
        if childCount > 0 { thrift.write(5, int32: childCount) }
        if let converted = annotation.converted { thrift.write(6, int32: converted) }
        if case .decimal(let precision, let scale) = type {
            thrift.write(7, int32: scale)
            thrift.write(8, int32: precision)
        }
        if let id { thrift.write(9, int32: id) }
        if let logical = annotation.logical {
            thrift.write(10) { $0.write(logical, struct: writeParameters) }
        }
    }

    /// The numbers of its `ConvertedType`, which older readers know, and of its `LogicalType`.
    private var annotation: (converted: Int?, logical: Int?) {
        switch type {
        case .string: (0, 1)
        case .map: (1, 2)
        case .list: (3, 3)
        case .decimal: (5, 5)
        case .date: (6, 6)
        case .timestamptz: (10, 8)
        case .timestamp: (nil, 8)
        case .variant: (nil, 16)
        case .boolean, .int, .long, .float, .double, .binary, .struct, nil: (nil, nil)
        }
    }

    private func writeParameters(to thrift: inout ThriftWriter) {
        switch type {
        case .decimal(let precision, let scale):
            thrift.write(1, int32: scale)
            thrift.write(2, int32: precision)
        case .timestamp, .timestamptz:
            let microseconds = 2
            thrift.write(1, type == .timestamptz)
            thrift.write(2) { $0.write(microseconds) }
        case .variant: thrift.write(1, int8: 1)
        default: break
        }
    }
}
