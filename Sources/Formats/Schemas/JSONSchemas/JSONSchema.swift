import Encoding
package import SchemaCore

/// A JSON Schema of draft 4, 6, 7, 2019-09 or 2020-12; without `$schema` it is of draft 7.
package struct JSONSchema: Schema {
    private let document: JSON
    let table: NodeTable

    /// Compiles the schema.
    ///
    /// A `$ref` finds a source by its name or by an `$id` in it.
    package init(parsing text: String, references: [SchemaSource]) throws(SchemaError) {
        try SchemaLimits.checkCount(of: references)
        document = try JSON(schema: text)
        table = try SchemaCompiler.compile(document, text: text, references: references)
    }

    package var canonicalText: String {
        document.withDistinctMembers(sorted: false).text(escaping: .minimal)
    }

    package var normalizedText: String {
        document.withDistinctMembers(sorted: true).text(escaping: .minimal)
    }

    package func identity(normalized: Bool) -> String {
        document.withDistinctMembers(sorted: normalized).withNumbersOfJava.text(escaping: .minimal)
    }

    package var uncheckedPattern: String? {
        table.uncheckedPattern.map { JSON.string(String($0.prefix(100))).text }
    }

    package var outerFieldNames: [String] { document["properties"]?.members?.map(\.0) ?? [] }

    /// The first reasons, at most 50.
    ///
    /// Each begins with the JSON pointer of a part of this schema.
    package func incompatibilities(reading writer: Self) throws(SchemaError) -> [String] {
        try Comparison(reader: table, writer: writer.table).sentences()
    }

    /// A payload is JSON text, which is checked in both directions.
    package func codec(message: [Int]) throws(SchemaError) -> any Codec {
        JSONCodec(table: table)
    }

    /// Its `title`.
    package func recordName(message: [Int]) -> String? { document["title"]?.string }
}
