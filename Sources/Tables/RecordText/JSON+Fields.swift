import Configuration
package import Encoding
package import UserInput

extension JSON {
    /// The names of an object's members.
    var names: [String] { members?.map(\.0) ?? [] }

    /// The bytes of a text in base64; nil for any other value.
    package var base64: [UInt8]? { string.flatMap { Base64.bytes($0, ignoringSpareBits: true) } }

    /// A whole number of 32 bits; nil for any other value.
    package var int32: Int32? { integer.flatMap { Int32(exactly: $0) } }

    /// A member as `read` takes it; nil if it is null or missing.
    package func field<Value>(
        _ name: String, _ kind: String, _ read: (JSON) -> Value?
    ) throws(InputError) -> Value? {
        guard let member = self[name] else { return nil }
        if case .null = member { return nil }
        guard let value = read(member) else { throw InputError("the field \(name) is not \(kind)") }
        return value
    }

    /// Throws unless this is an object whose members are all `known`, and none is repeated.
    package func refuseFields(but known: [String]) throws(InputError) {
        guard members != nil else { throw InputError("expected a JSON object") }
        if let name = names.first(where: { !known.contains($0) }) {
            throw InputError("the field \(name) is not one of \(known.joined(separator: ", "))")
        }
        try refuseRepeatedFields()
    }

    func refuseRepeatedFields() throws(InputError) {
        var seen: Set<String> = []
        for name in names where !seen.insert(name).inserted {
            throw InputError("the field \(name) is given twice")
        }
    }

    /// The key of a record in a format, which is given as a number or as text.
    func key(in format: KeyFormat) throws(InputError) -> [UInt8]? {
        guard
            let text = try field(
                "key", "text", { format == .text ? $0.string : $0.string ?? $0.text })
        else { return nil }
        return try format.bytes(of: text)
    }

    /// The bytes of a member that is text, or base64 if its name ends with 64.
    func bytes(_ name: String) throws(InputError) -> [UInt8]? {
        let text = try field(name, "text", \.string)
        let decoded = try field(name + "64", "base64", \.base64)
        guard text == nil || decoded == nil else {
            throw InputError("the fields \(name) and \(name)64 are both set")
        }
        return decoded ?? text.map { Array($0.utf8) }
    }
}
