import SchemaCore

/// The options of one declaration.
///
/// Parsing a text gives only the statements, and reading a descriptor gives only the bytes. Linking
/// derives the missing form.
struct Options {
    struct Statement {
        /// The names between the dots.
        ///
        /// That of an extension is in square brackets.
        var path: [String]
        var value: OptionValue
        var location: SchemaError.TextPosition?
    }

    var statements: [Statement] = []
    /// A message such as `google.protobuf.FieldOptions`.
    var bytes: [UInt8] = []

    /// The word or the number that an option is set to.
    subscript(path: String...) -> String? {
        guard case .literal(let word)? = statements.last(where: { $0.path == path })?.value else {
            return nil
        }
        return word
    }

    /// The `params` of `confluent.field_meta`, which Confluent's converter writes without importing its file.
    var confluentParameters: [String: String] {
        var parameters: [String: String] = [:]
        for statement in statements
        where ["[confluent.field_meta]", "[.confluent.field_meta]"].contains(statement.path[0]) {
            let meta: OptionValue =
                statement.path.count == 2
                ? .message([(statement.path[1], statement.value)]) : statement.value
            for entry in meta.values(of: "params") {
                guard case .string(let key)? = entry.values(of: "key").last,
                    case .string(let value)? = entry.values(of: "value").last
                else { continue }
                parameters[String(utf8: key)] = String(utf8: value)
            }
        }
        return parameters
    }

    /// Removes an option that descriptors keep elsewhere, and returns its value.
    mutating func take(_ name: String) -> OptionValue? {
        defer { statements.removeAll { $0.path == [name] } }
        return statements.last { $0.path == [name] }?.value
    }
}

/// A value in Protobuf's text format.
enum OptionValue {
    /// A word or a number, with its sign.
    case literal(String)
    case string([UInt8])
    case list([OptionValue])
    case message([(name: String, value: OptionValue)])

    /// The values of a message's member, which may be repeated or a list.
    fileprivate func values(of name: String) -> [OptionValue] {
        guard case .message(let members) = self else { return [] }
        return members.filter { $0.name == name }.flatMap { member -> [OptionValue] in
            if case .list(let items) = member.value { items } else { [member.value] }
        }
    }

    /// The bytes with the escapes of C.
    ///
    /// UTF-8 stays readable if `keepingText` is true.
    static func escaped(_ bytes: [UInt8], keepingText: Bool) -> String {
        let keepsText = keepingText && String(validating: bytes, as: UTF8.self) != nil
        var text: [UInt8] = []
        for byte in bytes {
            switch byte {
            case UInt8(ascii: "\n"): text += "\\n".utf8
            case UInt8(ascii: "\r"): text += "\\r".utf8
            case UInt8(ascii: "\t"): text += "\\t".utf8
            case UInt8(ascii: "\""), UInt8(ascii: "\\"): text += [UInt8(ascii: "\\"), byte]
            case 0x20..<0x7f: text.append(byte)
            case 0x80... where keepsText: text.append(byte)
            default: text += ("\\" + String(512 + Int(byte), radix: 8).dropFirst()).utf8
            }
        }
        return String(utf8: text)
    }
}
