/// The parameters in the query of a call.
///
/// A missing parameter is nil unless a function says otherwise. An invalid one throws an ``ApiError`` with status 400
/// that says what is expected.
struct QueryParameters {
    private let pairs: [(name: String, value: String)]

    init(_ pairs: [(name: String, value: String)]) { self.pairs = pairs }

    func text(_ name: String) -> String? { pairs.first { $0.name == name }?.value }

    func integer(_ name: String, in range: ClosedRange<Int64>) throws -> Int64? {
        guard let text = text(name) else { return nil }
        if let number = Int64(text), range.contains(number) { return number }
        throw ApiError(
            400,
            "the parameter \(name) must be a whole number from \(range.lowerBound) to \(range.upperBound)"
        )
    }

    /// Reads a Boolean: a missing parameter is false, and one without a value is true.
    func flag(_ name: String) throws -> Bool {
        switch text(name)?.lowercased() {
        case nil, "false": false
        case "", "true": true
        default: throw ApiError(400, "the parameter \(name) must be true or false")
        }
    }

    /// Returns the element of `things` that a parameter names, ignoring case.
    func choice<Thing>(_ parameter: String, of things: [Thing], _ name: (Thing) -> String) throws
        -> Thing?
    {
        guard let word = text(parameter) else { return nil }
        if let found = things.first(where: { name($0).lowercased() == word.lowercased() }) {
            return found
        }
        throw ApiError(
            400,
            "the parameter \(parameter) must be one of " + things.map(name).joined(separator: ", "))
    }

    /// Returns the word that a parameter names, or the first of `words` if it is missing.
    func word(_ name: String, of words: [String]) throws -> String {
        try choice(name, of: words, { $0 }) ?? words[0]
    }
}
