package import Encoding
package import SchemaFormats

extension RecordPart {
    /// The field of a printed record that says that the part is decoded, and by which schema.
    package var schemaField: String { "\(rawValue)Schema" }
}

extension SchemaFrame {
    /// As `{"id":7}` or `{"guid":"…"}`, for Protobuf with `"message":[0]`.
    package var json: JSON {
        let name: (String, JSON) =
            if case .id(let id) = identifier { ("id", JSON(id)) } else {
                ("guid", .string(identifier.text))
            }
        let position = JSON.array(message.map { JSON($0) })
        return .object(message.isEmpty ? [name] : [name, ("message", position)])
    }

    /// Reads what ``json`` writes.
    package init?(_ json: JSON) {
        let id = json["id"]?.integer.flatMap { Int32(exactly: $0) }.map(SchemaIdentifier.id)
        let guid = json["guid"]?.string.flatMap { SchemaIdentifier(guid: $0) }
        guard let identifier = id ?? guid, let steps = (json["message"] ?? .array([])).items else {
            return nil
        }
        let message = steps.compactMap { $0.integer.flatMap { UInt32(exactly: $0) } }
        guard message.count == steps.count else { return nil }
        self.init(identifier, message: message.map { Int($0) })
    }
}
