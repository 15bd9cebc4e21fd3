import Configuration
import Encoding
import SchemaFormats

/// A key or a value that has a schema or a format, as JSON.
package struct DecodedPart {
    enum Source {
        case schema(SchemaFrame)
        case format(KeyFormat)
        /// See ``GroupRecord``.
        case group
    }

    let json: String
    let source: Source

    /// One line that is safe to print; a key in a format is as a user types it.
    package var text: String {
        if case .format = source { json.filter { $0 != "\"" } } else { json }
    }

    /// The members of a printed record.
    ///
    /// The text is already JSON, so it is wrapped in `.decimal`, which is written verbatim.
    func members(for part: RecordPart) -> [(String, JSON)] {
        let note: (String, JSON) =
            switch source {
            case .schema(let frame): (part.schemaField, frame.json)
            case .format(let format): ("keyEncoding", .string(format.rawValue))
            case .group: (part.rawValue + "Encoding", .string("json"))
            }
        return [(part.rawValue, .decimal(json)), note]
    }
}
