import LakeColumns
import Parquet
import SchemaCore
import SchemaFormats

extension TableColumns {
    /// The columns after these schemas, one after the other.
    init(_ type: SchemaType, _ texts: [String], part: RecordPart = .value) throws {
        self.init()
        for text in texts {
            evolve(for: SchemaUse(part, nil), schema: try type.parse(text, references: []))
        }
    }

    /// The columns beside those of every record, as in `id long, tags [string]`.
    var outline: String {
        fields.filter { $0.id > 12 }.map { "\($0.name) \($0.type.outline)" }.joined(separator: ", ")
    }
}

extension ColumnType {
    fileprivate var outline: String {
        switch self {
        case .struct(let fields):
            "{" + fields.map { "\($0.name) \($0.type.outline)" }.joined(separator: ", ") + "}"
        case .list(let element): "[\(element.type.outline)]"
        case .map(let key, let value): "[\(key.type.outline): \(value.type.outline)]"
        case .decimal(let precision, let scale): "decimal(\(precision),\(scale))"
        default: "\(self)"
        }
    }

    /// Levels of structs, lists and maps.
    var nesting: Int { children.map { $0.type.nesting + 1 }.max() ?? 0 }
}

/// An Avro record from pairs of a name and the rest of a field, which begins with its type.
func avroRecord(_ fields: KeyValuePairs<String, String>, name: String = "R") -> String {
    avroRecord(fields.map { ($0.key, $0.value) }, name: name)
}

func avroRecord(_ fields: [(String, String)], name: String = "R") -> String {
    let texts = fields.map { name, type in
        let isWord = type.allSatisfy { $0.isLetter || $0.isNumber }
        return #"{"name":"\#(name)","type":\#(isWord ? "\"\(type)\"" : type)}"#
    }
    return #"{"type":"record","name":"\#(name)","fields":[\#(texts.joined(separator: ","))]}"#
}

func avroLogical(_ name: String, _ type: String = "long", _ more: String = "") -> String {
    #"{"type":"\#(type)","logicalType":"\#(name)"\#(more)}"#
}

/// A file whose first message is `M`, with these fields.
func protoMessage(_ fields: String, beside others: String = "") -> String {
    let imports = ["timestamp", "duration", "struct", "any", "empty", "wrappers"]
    return #"syntax = "proto3";"#
        + imports.map { #"import "google/protobuf/\#($0).proto";"# }.joined()
        + "message M { \(fields) } \(others)"
}
