import Fields
import JSONSchemas
package import SchemaCore
package import SchemaFormats

/// How a key or a value becomes columns: a word of `strom.lake.key` or `strom.lake.value`.
package enum ColumnMode: String, CaseIterable, Sendable {
    /// Decoded if it has the id of a schema of the topic's subject, or is Connect's JSON; else bytes.
    case auto
    /// Never decoded.
    case bytes
    /// Text that is UTF-8.
    case string
    /// Text that is JSON.
    case json
    /// JSON as a Variant.
    case variant
    /// Decoded by any id of the registry.
    case schema
    /// Without an id, decoded by a version of the topic's subject; see `VersionChoice`.
    case latest

    /// Whether it decodes by schemas.
    package var usesSchemas: Bool { self == .auto || self == .schema || self == .latest }

    /// Whether the records are plain JSON, all of which are read by this newest version of their subject.
    package func isPlainJSON(newest schema: (any Schema)?) -> Bool {
        self == .latest && schema is JSONSchema
    }
}

/// The modes of a topic.
package struct ColumnModes: Equatable, Sendable {
    package let key: ColumnMode
    package let value: ColumnMode

    package init(key: ColumnMode, value: ColumnMode) {
        self.key = key
        self.value = value
    }

    package subscript(part: RecordPart) -> ColumnMode { part == .key ? key : value }
}

extension Source {
    /// Nil for the modes that need a schema, or decode nothing.
    init?(_ mode: ColumnMode, for part: RecordPart) {
        switch mode {
        case .string: self.init(plain: .string, for: part)
        case .json: self.init(plain: .json, for: part)
        case .variant: self.init(plain: .variant, for: part)
        case .auto, .bytes, .schema, .latest: return nil
        }
    }
}
