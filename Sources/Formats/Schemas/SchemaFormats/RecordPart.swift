/// A part of a record that can have a schema.
package enum RecordPart: String, CaseIterable, Sendable {
    case key
    case value

    /// The header that names the schema, if the part does not begin with its id.
    package var header: String { "__\(rawValue)_schema_id" }

    /// The subject that Confluent's serializers use by default.
    package func subject(of topic: String) -> String { "\(topic)-\(rawValue)" }
}
