package import Encoding
import Fields

/// Leaves new members out of a proposed JSON Schema where a table would get too many columns.
///
/// A broker gives no columns at all to a schema that is too wide, whereas it keeps an undeclared member in `__extra`.
package struct MemberBudget {
    /// How many members were left out.
    package private(set) var omittedCount: Int = 0
    private var room: Int = .max

    /// It leaves some of a table's 2,000 columns for the key and for later members.
    package static let maxCount: Int = 1900

    package init() {}

    /// Returns the proposal with all members of the `old` schema, and with as many new ones as fit beside them.
    package mutating func fit(_ proposal: JSON, extending old: JSON?) -> JSON {
        room = .max
        _ = old.map { trimmed($0, keeping: nil) }
        room = Self.maxCount - (.max - room)
        return trimmed(proposal, keeping: old)
    }

    private mutating func trimmed(_ schema: JSON, keeping old: JSON?) -> JSON {
        for name in ["items", "additionalProperties"] {
            guard let inner = schema[name], inner.members != nil, schema["properties"] == nil else {
                continue
            }
            // The keys of a map are a column too.
            if name != "items", old?[name] == nil { room -= 1 }
            return schema.setting(name, to: trimmed(inner, keeping: old?[name]))
        }
        guard let properties = schema["properties"]?.members else { return schema }
        var kept: [(String, JSON)] = []
        for (name, property) in properties {
            let known: JSON? = old?["properties"]?[name]
            guard known != nil || room > 0 else {
                omittedCount += 1
                continue
            }
            if known == nil { room -= 1 }
            kept.append((name, trimmed(property, keeping: known)))
        }
        return schema.setting("properties", to: .object(kept))
    }
}
