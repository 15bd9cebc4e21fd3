package import Encoding

/// Why a schema is refused.
package struct SchemaError: Error, Equatable, CustomStringConvertible {
    /// A position in a text; both numbers count from 1.
    package struct TextPosition: Equatable, Sendable {
        package let line: Int
        package let column: Int

        package init(line: Int, column: Int) {
            self.line = line
            self.column = column
        }
    }

    package let reason: String
    package let location: TextPosition?

    package init(_ reason: String, at location: TextPosition? = nil) {
        self.reason = reason
        self.location = location
    }

    package var description: String {
        location.map { "line \($0.line), column \($0.column): \(reason)" } ?? reason
    }
}

extension JSON {
    /// Reads the text of a schema that is written in JSON; numbers keep their digits.
    package init(schema text: String) throws(SchemaError) {
        try SchemaLimits.checkSize(of: text)
        do {
            self = try JSON.read(Array(text.utf8), numbers: .exact)
        } catch {
            throw SchemaError(
                "this is not JSON, or it nests deeper than \(JSON.maxDepth) levels",
                at: .init(line: error.line, column: error.column))
        }
    }
}

extension SchemaError {
    /// How a new schema is registered in spite of its `Schema.flaw`.
    package static let remedyForFlaws: String =
        #"To register it anyway, set "validateNewSchemas": false in the subject's configuration"#
}
