/// The value of `strom.merge`: how a change and the old row of its key make the new row.
package enum MergeEngine: Sendable, Equatable {
    case last
    case first
    /// The names of the field that has the version, from the outermost on.
    case versioned([String])
    /// The fields without a function take the change's value, as all do with `partial`.
    case fields([String: Function])

    /// What an aggregate makes of a field's old and new value.
    package enum Function: String, Sendable {
        case sum, min, max, first, product
        case all = "bool_and"
        case any = "bool_or"

        /// The level of `strom.cluster.version` from which all nodes know it.
        package var clusterLevel: Int16 { [.product, .all, .any].contains(self) ? 5 : 4 }
    }

    /// The forms of the setting, for messages.
    package static let forms: String =
        "last, first, versioned:FIELD, partial, or aggregate: with a list such as sum(visits),max(seen); the functions are sum, product, min, max, first, bool_and and bool_or, of fields that are not nested"

    /// The function of each field that has one.
    package var functions: [String: Function] {
        if case .fields(let functions) = self { functions } else { [:] }
    }

    /// Nil for a text that names no engine.
    package init?(_ text: String) {
        let halves: [String] = text.split(
            separator: ":", maxSplits: 1, omittingEmptySubsequences: false
        ).map { trimmed($0) }
        switch (halves[0].lowercased(), halves.dropFirst().first) {
        case ("last", nil): self = .last
        case ("first", nil): self = .first
        case ("partial", nil): self = .fields([:])
        case ("versioned", let field?):
            let path: [Substring] = field.split(separator: ".", omittingEmptySubsequences: false)
            guard path.allSatisfy(Self.isName) else { return nil }
            self = .versioned(path.map(String.init))
        case ("aggregate", let list?):
            guard let functions = Self.functions(in: list) else { return nil }
            self = .fields(functions)
        default: return nil
        }
    }

    private static func functions(in list: String) -> [String: Function]? {
        var functions: [String: Function] = [:]
        for call in listItems(list) {
            guard let open = call.firstIndex(of: "("), call.last == ")",
                let function = Function(rawValue: trimmed(call[..<open]).lowercased()),
                case let field = trimmed(call[open...].dropFirst().dropLast()), isName(field[...]),
                !field.contains("."), functions.updateValue(function, forKey: field) == nil
            else { return nil }
        }
        return functions.isEmpty ? nil : functions
    }

    private static func isName(_ text: Substring) -> Bool {
        !text.isEmpty && !text.contains { "(),*`'\"".contains($0) }
    }
}
