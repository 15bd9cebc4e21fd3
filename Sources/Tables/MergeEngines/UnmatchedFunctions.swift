import Configuration

/// Notices a function of `strom.merge` whose field is probably misspelt in a table of JSON.
///
/// The intended field would keep only its last value. But a JSON row may gain any member later, so this is only a warning,
/// and changes are still merged.
struct UnmatchedFunctions {
    private let fields: Set<String>
    /// The fields that no row has had, and no schema declares.
    private var unmatched: Set<String>
    /// The other members that rows have had, in lower case.
    private var members: Set<String> = []
    private var hasSchema: Bool = false
    /// Why a function is in doubt; it is nil again once a row has the field.
    private(set) var doubt: String?

    /// The limit on remembered member names, which is needed because data can serve as names.
    private static let maxMembers: Int = 2000
    /// Shorter names, such as `x` and `y`, resemble each other by design.
    private static let minNameBytes: Int = 4

    init(_ fields: some Sequence<String>) {
        self.fields = Set(fields)
        unmatched = self.fields
    }

    /// Whether there is nothing left to notice.
    var isEmpty: Bool { unmatched.isEmpty }

    /// Notes the members of a row, or those that a schema declares.
    mutating func note(_ names: [String], areDeclared: Bool = false) {
        let before: (Int, Int, Bool) = (unmatched.count, members.count, hasSchema)
        unmatched.subtract(names)
        hasSchema = hasSchema || areDeclared && !names.isEmpty
        for name in names where members.count < Self.maxMembers && !fields.contains(name) {
            members.insert(name.lowercased())
        }
        guard before != (unmatched.count, members.count, hasSchema) else { return }
        doubt = unmatched.sorted().lazy.compactMap(reason).first
    }

    private func reason(toDoubt field: String) -> String? {
        if hasSchema { return "the field \(field), which no version of the schema has" }
        guard field.utf8.count >= Self.minNameBytes,
            nearest(to: field.lowercased(), among: Array(members)) != nil
        else { return nil }
        return "the field \(field), but its rows have only one with a similar name"
    }
}
