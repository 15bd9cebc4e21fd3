package import SchemaCore

/// What a new version of a schema must have in common with earlier ones, by its name in a registry.
package enum CompatibilityLevel: String, CaseIterable, Sendable {
    case backward = "BACKWARD"
    case backwardTransitive = "BACKWARD_TRANSITIVE"
    case forward = "FORWARD"
    case forwardTransitive = "FORWARD_TRANSITIVE"
    case full = "FULL"
    case fullTransitive = "FULL_TRANSITIVE"
    case unchecked = "NONE"

    /// Selects the earlier versions, given oldest first, with which a new version is compared.
    package func compared<Version>(of earlier: [Version]) -> ArraySlice<Version> {
        self == .unchecked
            ? [] : rawValue.hasSuffix("TRANSITIVE") ? earlier[...] : earlier.suffix(1)
    }

    /// Why a schema may not follow the earlier ones, of which the oldest is first; empty if it may.
    ///
    /// Each reason begins with the names of the two schemas.
    package func incompatibilities(
        of new: (name: String, schema: any Schema),
        after earlier: [(name: String, schema: any Schema)]
    ) throws(SchemaError) -> [String] {
        var reasons: [String] = []
        for old in compared(of: earlier) {
            var pairs = [
                (reader: new, writer: old, isLater: false),
                (reader: old, writer: new, isLater: true),
            ]
            if rawValue.hasPrefix("BACKWARD") { pairs.removeLast() }
            if rawValue.hasPrefix("FORWARD") { pairs.removeFirst() }
            for (reader, writer, isLater) in pairs {
                reasons += try reader.schema.incompatibilities(
                    readingAny: writer.schema, isLater: isLater
                )
                .map { "\(reader.name) cannot read \(writer.name): \($0)" }
            }
        }
        return reasons
    }
}
