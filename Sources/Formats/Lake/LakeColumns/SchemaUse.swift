package import Encoding
package import Fields
package import SchemaCore
package import SchemaFormats

/// A schema as a record uses it, which a leader reports to the committer if the table lacks its columns.
package struct SchemaUse: Hashable, Sendable {
    package let part: RecordPart
    /// The schema's id; nil for an inline schema, and in a report from Strom 0.2, where it means the subject's newest schema.
    package let identifier: SchemaIdentifier?
    /// The position of a Protobuf message; empty for the first, and for other formats.
    package let message: [Int]
    /// The member `schema` of Connect's JSON.
    let inline: String?

    package init(
        _ part: RecordPart, _ identifier: SchemaIdentifier?, message: [Int] = [],
        inline: String? = nil
    ) {
        self.part = part
        self.identifier = identifier
        self.message = message
        self.inline = inline
    }

    init(_ part: RecordPart, of route: Route) {
        self.init(
            part, route.frame?.identifier ?? route.id.map { .id($0) },
            message: route.frame?.message ?? [], inline: route.inlineSchema)
    }

    /// Reads what `json` gives.
    package init?(_ json: JSON) {
        guard let part = json["part"]?.string.flatMap(RecordPart.init),
            let message = json["message"]?.items?.compactMap(\.integer)
        else { return nil }
        let text = json["schema"]?.string
        let identifier = text.flatMap { SchemaIdentifier(text: $0) }
        guard text == nil || identifier != nil else { return nil }
        self.init(part, identifier, message: message.map(Int.init), inline: json["inline"]?.string)
    }

    package var json: JSON {
        .object([
            ("part", .string(part.rawValue)), ("schema", JSON(identifier?.text)),
            ("message", .array(message.map { JSON($0) })), ("inline", JSON(inline)),
        ])
    }

    /// Its JSON in pieces that fit the strings of a message; each piece but the first begins with `+`.
    package var pieces: [String] {
        var pieces: [String] = [""]
        for scalar in json.text.unicodeScalars {
            if pieces[pieces.count - 1].utf8.count > 32_000 { pieces.append("+") }
            pieces[pieces.count - 1].unicodeScalars.append(scalar)
        }
        return pieces
    }

    /// Reads the ``pieces`` of several uses.
    package static func all(in pieces: [String]) -> [SchemaUse] {
        var texts: [[UInt8]] = []
        for piece in pieces {
            if piece.utf8.first == UInt8(ascii: "+"), !texts.isEmpty {
                texts[texts.count - 1] += piece.utf8.dropFirst()
            } else {
                texts.append(Array(piece.utf8))
            }
        }
        return texts.compactMap { JSON(reading: $0).flatMap { SchemaUse($0) } }
    }
}

extension SchemaIdentifier {
    /// Reads what `text` gives.
    package init?(text: String) {
        guard let read = Self(guid: text) ?? Int32(text).map(Self.id) else { return nil }
        self = read
    }
}

/// The table must evolve for a schema, and a new writer be made from its columns.
package struct MissingColumns: Error {
    package let use: SchemaUse
}

/// A version of a subject, with the time of its registration in milliseconds since 1970.
package typealias SubjectVersion = (schema: any Schema, id: Int32, timestamp: Int64)

/// Tells a table about the schemas of its topic's keys or values.
package protocol TableSupplier: SchemaSupplier {
    /// The versions of the topic's subject, the oldest first; it throws a `SchemaError` if there is none.
    func versions() throws -> [SubjectVersion]
}

extension TableSupplier {
    /// The schema that a leader has reported; nil if it is gone.
    func schema(for use: SchemaUse) throws -> (any Schema)? {
        do {
            if let inline = use.inline { return try ConnectSchema.parse(inline) }
            guard let identifier = use.identifier else { return try versions().last?.schema }
            guard case .found(let found, _) = try schema(identifier, mustBelong: false) else {
                return nil
            }
            return found
        } catch is SchemaError {
            return nil
        }
    }
}
