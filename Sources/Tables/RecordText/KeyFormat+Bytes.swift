package import Configuration
import Encoding
import KafkaProtocol
import SchemaCore
package import UserInput

extension KeyFormat {
    /// The stored bytes of a key that a user has typed.
    package func bytes(of text: String) throws(InputError) -> [UInt8] {
        func require(_ bytes: [UInt8]?, _ kind: String) throws(InputError) -> [UInt8] {
            guard let bytes else { throw InputError("the key '\(text.prefix(60))' is not \(kind)") }
            return bytes
        }
        switch self {
        case .text: return Array(text.utf8)
        case .int: return try require(Int32(text).map(Self.bytes), "a whole number of 32 bits")
        case .long: return try require(Int64(text).map(Self.bytes), "a whole number of 64 bits")
        case .hex: return try require([UInt8](hexadecimal: text), "pairs of hexadecimal digits")
        case .uuid, .binaryUUID:
            let groups = text.split(separator: "-", omittingEmptySubsequences: false)
            let isGrouped = groups.map(\.utf8.count) == [8, 4, 4, 4, 12]
            let bytes = try require(
                isGrouped ? [UInt8](hexadecimal: groups.joined()) : nil, "a UUID")
            return self == .uuid ? Array(text.lowercased().utf8) : bytes
        }
    }

    /// The bytes under which a lookup seeks a key; `uuid` finds both forms of a UUID.
    package func spellings(of text: String) throws(InputError) -> [[UInt8]] {
        guard self == .uuid else { return [try bytes(of: text)] }
        return [try bytes(of: text), try Self.binaryUUID.bytes(of: text)]
    }

    /// Appends a key as JSON, and returns the format that makes the same bytes of it again.
    ///
    /// It writes nothing and returns nil for a key that is text already, or has another size.
    func write(_ key: RawSpan, into writer: inout JSONWriter) -> KeyFormat? {
        switch (self, key.byteCount) {
        case (.int, 4): writer.write(integer: Int64(key.integer(at: 0, as: Int32.self)))
        case (.long, 8): writer.write(integer: key.integer(at: 0, as: Int64.self))
        case (.uuid, 16): return Self.binaryUUID.write(key, into: &writer)
        case (.binaryUUID, 16), (.hex, _):
            writer.write("\"")
            for index in 0..<key.byteCount {
                if self != .hex, 4...10 ~= index, index.isMultiple(of: 2) { writer.write("-") }
                writer.write(hexadecimal: key.integer(at: index, as: UInt8.self))
            }
            writer.write("\"")
        default: return nil
        }
        return self
    }

    private static func bytes(_ number: some FixedWidthInteger) -> [UInt8] {
        (0..<number.bitWidth / 8).reversed().map { UInt8(truncatingIfNeeded: number >> (8 * $0)) }
    }
}
