import Encoding

/// A value that a path has found; it is valid while ``FieldReader/any(_:in:_:)`` shows it.
package struct FieldValue: ~Escapable {
    /// What the value is, by the type of its column.
    package enum Content: Equatable, Sendable {
        case null, string, binary
        case boolean(Bool)
        case integer(Int64)
        case floating(Double)
        /// A decimal or a number of JSON, whose exact digits are its typed form.
        case number
        /// A timestamp or the midnight of a date, since 1970.
        case instant(nanoseconds: Int128)
        case timeOfDay(nanoseconds: Int128)
        /// Not the date or the decimal that its type asks for, and so null in a table.
        case unfit
        /// A record, an array or a map.
        case container
    }

    /// A way to write a value.
    package enum Form: Sendable {
        /// As in the printed record; JSON without a frame keeps its white space.
        case json
        /// As `json`, but without the name of a union's branch, and a string as its characters.
        case text
        /// A converted value as its digits or by ISO 8601, and any other as its text.
        case typed
    }

    package let content: Content
    /// Whether a logical type gives the value a meaning that the printed record does not show.
    package let isConverted: Bool
    /// Whether it was written as a floating-point number of 32 bits, and so is printed with fewer digits.
    package internal(set) var isShort: Bool = false
    /// The whole payload, or without a node the value's JSON.
    let bytes: RawSpan
    /// Its node on the tape, and that of the union around it or its own again.
    let nodes: (own: Int, shown: Int)?

    @_lifetime(copy payload)
    init(
        _ content: Content, isConverted: Bool, _ nodes: (own: Int, shown: Int), in payload: RawSpan
    ) {
        self.content = content
        self.isConverted = isConverted
        self.nodes = nodes
        bytes = payload
    }

    @_lifetime(copy json) init(json: RawSpan) {
        content =
            switch Unicode.Scalar(json[at: 0]) {
            case "\"": .string
            case "{", "[": .container
            case "n": .null
            case "t", "f": .boolean(json.has("t", at: 0))
            default: .number
            }
        isConverted = false
        nodes = nil
        bytes = json
    }
}
