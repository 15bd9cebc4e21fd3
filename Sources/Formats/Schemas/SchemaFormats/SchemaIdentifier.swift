import SchemaCore
import Encoding

/// The id or GUID by which a record refers to its schema.
package enum SchemaIdentifier: Hashable, Sendable, CustomStringConvertible {
    /// The number that a registry has given to the schema in its context.
    case id(Int32)
    /// A hash of the schema, which is the same in all registries.
    case guid(UInt128)

    /// Reads 32 hexadecimal digits, with or without hyphens.
    package init?(guid text: String) {
        let digits = text.filter { $0 != "-" }
        guard digits.utf8.count == 32, digits.first != "+", let bits = UInt128(digits, radix: 16)
        else { return nil }
        self = .guid(bits)
    }

    /// Reads the identifier at the front: byte 0 and an id, or byte 1 and a GUID.
    ///
    /// Ids begin at 1, so the leading zeros of a small 64-bit number are not mistaken for one.
    package init?(atFrontOf bytes: RawSpan) {
        switch bytes[at: 0] {
        case 0 where bytes.byteCount > 4:
            let id = bytes.littleEndian(Int32.self, at: 1).byteSwapped
            guard id > 0 else { return nil }
            self = .id(id)
        case 1 where bytes.byteCount > 16:
            self = .guid(bytes.littleEndian(UInt128.self, at: 1).byteSwapped)
        default: return nil
        }
    }

    /// The identifier as a record has it.
    var bytes: [UInt8] {
        switch self {
        case .id(let id): [0] + Self.bigEndian(UInt128(truncatingIfNeeded: id), count: 4)
        case .guid(let bits): [1] + Self.bigEndian(bits, count: 16)
        }
    }

    /// The number, or the GUID with its hyphens.
    package var text: String {
        switch self {
        case .id(let id): return String(id)
        case .guid(let bits): return Self.bigEndian(bits, count: 16).uuidText
        }
    }

    package var description: String {
        if case .id = self { "id \(text)" } else { "GUID \(text)" }
    }

    private static func bigEndian(_ bits: UInt128, count: Int) -> [UInt8] {
        (0..<count).reversed().map { UInt8(truncatingIfNeeded: bits >> (8 * $0)) }
    }
}
