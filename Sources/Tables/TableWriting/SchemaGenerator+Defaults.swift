import Encoding
import Fields

/// The defaults that a producer has given to fields of Avro, which outlast a change of their types.
extension SchemaGenerator {
    /// Returns a generated field with the default of the one that it replaces, and likewise the fields of its struct.
    func keepingDefaults(of old: JSON, in field: JSON) -> JSON {
        func choices(of field: JSON) -> [JSON] { field["type"].map { $0.items ?? [$0] } ?? [] }
        // A generated type is one type, or null and then that type.
        var types: [JSON] = choices(of: field)
        if let present = types.last, let inner = present["fields"]?.items {
            let earlier: [JSON] = choices(of: old).flatMap { $0["fields"]?.items ?? [] }
            let kept: [JSON] = inner.map { own in
                keepingDefaults(of: earlier.first { $0["name"] == own["name"] } ?? .null, in: own)
            }
            types[types.count - 1] = present.setting("fields", to: .array(kept))
        }
        let value: JSON? = old["default"].flatMap {
            Self.converted($0, from: column("", ofField: old), to: column("", ofField: field))
        }
        // Before Avro 1.12, a default must belong to the first type of a union.
        if value != nil { types.reverse() }
        return field.setting("type", to: types.count == 1 ? types[0] : .array(types))
            .setting("default", to: value ?? field["default"])
    }

    /// Returns a default in the form of a wider type; nil for a null, a struct and a filled collection.
    private static func converted(_ value: JSON, from old: DeclaredColumn, to new: DeclaredColumn)
        -> JSON?
    {
        guard !value.isNull, new.kind != .struct, value.items?.isEmpty != false,
            value.members?.isEmpty != false
        else { return nil }
        guard old.kind == .decimal || new.kind == .decimal else { return value }
        // The default of a decimal has a character for each byte of the unscaled number.
        let bytes: [UInt32] = value.string?.unicodeScalars.map(\.value) ?? []
        let unscaled: Int128 =
            value.integer.map { Int128($0) }
            ?? bytes.reduce(bytes.first ?? 0 < 0x80 ? 0 : -1) { $0 &<< 8 | Int128($1) }
        guard new.kind == .decimal else {
            return Double("\(unscaled)e-\(old.scale)").map(JSON.double)
        }
        let zeros: String = String(repeating: "0", count: max(new.scale - old.scale, 0))
        guard let number = Int128("\(unscaled)\(zeros)") else { return nil }
        return .string(
            String(String.UnicodeScalarView(number.bigEndianBytes().map { Unicode.Scalar($0) })))
    }
}
