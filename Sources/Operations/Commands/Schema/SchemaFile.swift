internal import ArgumentParser
import Configuration
import Encoding
import SchemaCore
package import SchemaFormats
package import Syscalls

/// A file with a schema.
///
/// Its error messages include the name of the file.
package struct SchemaFile {
    let name: String
    /// Its lines end with LF, so that the file is the same schema wherever it was saved.
    package let text: String

    /// A schema that stands inside another file, at the place that `name` describes.
    package init(name: String, text: String) {
        self.name = name
        self.text = text
    }

    package init(_ path: FilePath) throws(Failure) {
        name = path.name
        let bytes: [UInt8] = try TextFile.bytes(of: path, within: .schema)
        guard !bytes.contains(0) else {
            throw Failure(
                "\(name) has zero bytes, so it is not the text of a schema",
                advice: "Save the file as UTF-8, or as UTF-16 with a byte-order mark.")
        }
        guard unsafe JSON.countValues(in: bytes.span.bytes) <= JSON.maxValues else {
            throw Failure(
                "cannot read \(name): it has more than \(JSON.maxValues) values, the limit for \(InputLimit.schema.kind)"
            )
        }
        text = String(decoding: bytes.map { $0 == 0x0d ? 0x0a : $0 }, as: UTF8.self)
        guard !text.unicodeScalars.allSatisfy(\.properties.isWhitespace) else {
            throw Failure("\(name) is empty")
        }
    }

    /// The language of the file; `fallback` if that cannot be told.
    package func type(or fallback: SchemaType? = nil) throws(Failure) -> SchemaType {
        let guessed = try named { () throws(SchemaError) in
            try SchemaType.guessed(name: name, text: text)
        }
        guard let type = guessed ?? fallback else {
            throw Failure(
                "cannot tell whether \(name) is Avro or JSON Schema",
                advice: "Say it with --type avro or --type json.")
        }
        return type
    }

    /// Throws unless it is a good schema of a language, without references.
    package func check(as type: SchemaType) throws(Failure) {
        _ = try parsed(as: type, references: [])
    }

    /// The schema of the file; only a new one is refused for a flaw.
    func parsed(as type: SchemaType, references: [SchemaSource], isNew: Bool = true) throws(Failure)
        -> any Schema
    {
        let schema: any Schema = try named { () throws(SchemaError) in
            try type.parse(text, references: references)
        }
        guard isNew, let flaw = schema.flaw else { return schema }
        throw Failure(
            "\(name): \(flaw)",
            advice: "\(SchemaError.remedyForFlaws), and use `strom schema add --unparsed`.")
    }

    private func named<Value>(_ body: () throws(SchemaError) -> Value) throws(Failure) -> Value {
        do throws(SchemaError) {
            return try body()
        } catch {
            throw Failure("\(name): \(error)")
        }
    }
}

extension SchemaType: ExpressibleByArgument {
    /// Reads a schema type in upper or lower case, or the file extension `proto` or `avsc`.
    package init?(argument: String) {
        let name = argument.uppercased()
        self.init(rawValue: ["PROTO": "PROTOBUF", "AVSC": "AVRO"][name] ?? name)
    }

    package static var allValueStrings: [String] { allCases.map { $0.rawValue.lowercased() } }
}
