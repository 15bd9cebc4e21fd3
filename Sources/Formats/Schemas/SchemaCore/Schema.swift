package import Encoding

/// A schema that has been parsed, with all that it refers to.
package protocol Schema: Sendable {
    /// Parses a schema.
    ///
    /// `references` has the schemas that it refers to, directly or not, each after those that it needs itself.
    /// Nothing else is read: no file and no URL.
    init(parsing text: String, references: [SchemaSource]) throws(SchemaError)

    /// The text that a registry stores. Spellings of the same schema have the same text.
    var canonicalText: String { get }

    /// The text with everything sorted whose order has no meaning, as a registry's `normalize` asks.
    var normalizedText: String { get }

    /// A text that two schemas share if Confluent's registry takes them for the same, with or without `normalize`.
    ///
    /// Clients print a served schema in their own way, and ask for that. This text is only compared and
    /// never stored, so it may change between releases, which `canonicalText` must not.
    func identity(normalized: Bool) -> String

    /// The text with all references written out; nil if the language has no such form.
    var inlinedText: String? { get }

    /// The names of the fields of its outermost records.
    var outerFieldNames: [String] { get }

    /// The start of a pattern that its codec does not check, in quotes; nil if it checks all.
    var uncheckedPattern: String? { get }

    /// The first violation of a rule that does not prevent reading the schema's data.
    ///
    /// Registries hold such schemas from before they enforced the rule, so only a new one is refused.
    var flaw: SchemaError? { get }

    /// Why this schema cannot read all that `writer` can write, a sentence for each reason; empty if it can.
    ///
    /// Throws if the comparison takes more than `SchemaLimits.steps`.
    func incompatibilities(reading writer: Self) throws(SchemaError) -> [String]

    /// Compiles the steps for data of this schema.
    ///
    /// For Protobuf, `message` is the position of the message in its file and in the messages around it. Other formats ignore it.
    func codec(message: [Int]) throws(SchemaError) -> any Codec

    /// Returns the record name from which serializers derive a subject; nil if there is none.
    func recordName(message: [Int]) throws(SchemaError) -> String?
}

extension Schema {
    package var uncheckedPattern: String? { nil }

    /// Returns nil, because most languages refer to whole files, which cannot be inlined.
    package var inlinedText: String? { nil }

    /// Most languages have no rule that holds only for new schemas.
    package var flaw: SchemaError? { nil }
}

/// Converts the payloads of one schema to JSON and back, without loss.
///
/// A payload is the part of a key or a value that follows the schema's id and the message position.
package protocol Codec: Sendable {
    /// Appends the payload as one JSON value without line breaks. After a failure the writer has a part of it.
    func decode(_ payload: RawSpan, into writer: inout JSONWriter) throws(DataError)

    /// Appends the payload of a value that was read with `JSON.Numbers.exact`.
    func encode(_ value: JSON, into payload: inout [UInt8]) throws(DataError)

    /// Like `encode(_:into:)`, but takes the JSON encoding that the format's specification defines.
    ///
    /// In that encoding, Avro's bytes are a string with one character for each byte.
    func encode(standard value: JSON, into payload: inout [UInt8]) throws(DataError)
}

extension Codec {
    package func encode(standard value: JSON, into payload: inout [UInt8]) throws(DataError) {
        try encode(value, into: &payload)
    }
}

/// The text of a schema, under the name by which another schema refers to it.
package struct SchemaSource: Equatable, Sendable {
    /// The full name of an Avro type, the path of a Protobuf import, or the URL in a `$ref`.
    package let name: String
    package let text: String

    package init(name: String, text: String) {
        self.name = name
        self.text = text
    }
}
