import Encoding

/// A set of the types that the keyword `type` tells apart.
struct JSONTypes: OptionSet, Hashable, CustomStringConvertible {
    let rawValue: UInt8

    static let null: JSONTypes = JSONTypes(rawValue: 1)
    static let boolean: JSONTypes = JSONTypes(rawValue: 2)
    static let string: JSONTypes = JSONTypes(rawValue: 4)
    static let array: JSONTypes = JSONTypes(rawValue: 8)
    static let object: JSONTypes = JSONTypes(rawValue: 16)
    /// Written without a point and an exponent: the integers of draft 4.
    static let plainInteger: JSONTypes = JSONTypes(rawValue: 32)
    /// Such as `1.0` and `1e3`.
    static let wholeDecimal: JSONTypes = JSONTypes(rawValue: 64)
    static let fraction: JSONTypes = JSONTypes(rawValue: 128)
    static let integer: JSONTypes = [.plainInteger, .wholeDecimal]
    static let number: JSONTypes = [.integer, .fraction]
    static let all: JSONTypes = JSONTypes(rawValue: 255)

    private static let names: [(types: JSONTypes, name: String, phrase: String)] = [
        (.object, "object", "an object"), (.array, "array", "an array"),
        (.string, "string", "a string"), (.number, "number", "a number"),
        (.integer, "integer", "an integer"), (.boolean, "boolean", "a boolean"),
        (.null, "null", "null"), (.plainInteger, "integer", "an integer"),
        (.fraction, "number", "a number with a fraction"),
    ]

    /// The named types that it consists of.
    var parts: [JSONTypes] {
        var rest = self
        var parts: [JSONTypes] = []
        for (types, _, _) in Self.names where rest.isSuperset(of: types) {
            parts.append(types)
            rest.subtract(types)
        }
        return parts
    }

    /// Such as "a string or null".
    var description: String {
        parts.compactMap { part in Self.names.first { $0.types == part }?.phrase }
            .joined(separator: " or ")
    }
}

extension JSONTypes {
    /// nil for a name that no type has.
    init?(named name: String, in draft: Draft) {
        guard let types = Self.names.first(where: { $0.name == name })?.types else { return nil }
        self = types == .integer && draft == .four ? .plainInteger : types
    }

    init(of value: JSON) {
        switch value {
        case .null: self = .null
        case .bool: self = .boolean
        case .string: self = .string
        case .array: self = .array
        case .object: self = .object
        case .int: self = .plainInteger
        case .decimal(let text) where text.utf8.dropFirst().allSatisfy({ 0x30...0x39 ~= $0 }):
            self = .plainInteger
        case .decimal, .double:
            self = value.number?.needed.scale == 0 ? .wholeDecimal : .fraction
        }
    }
}
