import Security

/// An ECMAScript regular expression that RE2 cannot compile, parsed for `PatternSearch`.
indirect enum PatternTree: Sendable {
    /// One character of a class, which RE2 tests.
    case character(CompiledPattern)
    case sequence([PatternTree])
    case choice([PatternTree])
    case repetition(PatternTree, ClosedRange<Int>)
    case look(PatternTree, isBehind: Bool, isNegated: Bool)
    /// A group with its number, and its name if it has one.
    case group(PatternTree, names: [String])
    case backReference(String)
    case start, end
    case boundary(isNegated: Bool)
}

/// Parses a `PatternTree`.
struct PatternParser {
    /// The maximum nesting of groups, which bounds the stack of the parser and of a search.
    private static let maxDepth: Int = 16

    private var input: PatternTranslation
    private var classes: [Name: CompiledPattern] = [:]
    private var groupCount: Int = 0
    private var groupNames: Set<String> = []
    /// The groups that back-references name.
    private(set) var recalled: Set<String> = []
    /// The memory of the classes, in the unit of `PatternTranslation.size`.
    var size: Int { input.size + 4 * classes.count }

    init(_ pattern: String) { input = PatternTranslation(unread: pattern) }

    /// Returns nil if the pattern is not one of ECMAScript.
    mutating func tree() -> PatternTree? {
        let tree = choice(depth: 0)
        return input.rest.isEmpty && recalled.isSubset(of: groupNames) ? tree : nil
    }

    private mutating func choice(depth: Int) -> PatternTree? {
        guard depth <= Self.maxDepth else { return nil }
        var branches: [PatternTree] = []
        repeat {
            var terms: [PatternTree] = []
            while let next = input.rest.first, next != "|", next != ")" {
                guard size <= PatternTable.refusedSize, var term = term(depth: depth) else {
                    return nil
                }
                if let counts = counts() {
                    // Laziness changes what is matched, but not whether anything is.
                    _ = input.take("?")
                    term = .repetition(term, counts)
                }
                terms.append(term)
            }
            branches.append(terms.count == 1 ? terms[0] : .sequence(terms))
        } while input.take("|")
        return branches.count == 1 ? branches[0] : .choice(branches)
    }

    private mutating func term(depth: Int) -> PatternTree? {
        if input.take("(") { return group(depth: depth + 1).flatMap { input.take(")") ? $0 : nil } }
        if input.take("^") || input.take("\\A") { return .start }
        if input.take("$") || input.take("\\z") { return .end }
        if input.take("\\b") { return .boundary(isNegated: false) }
        if input.take("\\B") { return .boundary(isNegated: true) }
        if let name = backReference() {
            recalled.insert(name)
            return .backReference(name)
        }
        guard let first = input.rest.popFirst(), var atom = input.atom(first) else { return nil }
        if atom == "\\x" {
            atom.unicodeScalars += input.rest.prefix(2)
            input.rest = input.rest.dropFirst(2)
        }
        if classes[Name(atom)] == nil { classes[Name(atom)] = CompiledPattern(atom) }
        return classes[Name(atom)].map(PatternTree.character)
    }

    private mutating func group(depth: Int) -> PatternTree? {
        if input.take("?:") { return choice(depth: depth) }
        for mark in ["?=", "?!", "?<=", "?<!"] where input.take(mark) {
            return choice(depth: depth).map {
                .look($0, isBehind: mark.count == 3, isNegated: mark.last == "!")
            }
        }
        groupCount += 1
        var names = [String(groupCount)]
        if input.take("?<"), let name = input.take(through: ">") { names.append(name) }
        groupNames.formUnion(names)
        return choice(depth: depth).map { .group($0, names: names) }
    }

    private mutating func backReference() -> String? {
        if input.take("\\k<") { return input.take(through: ">") ?? "" }
        guard input.rest.first == "\\" else { return nil }
        let digits = input.rest.dropFirst().prefix { "0"..."9" ~= $0 }
        guard let first = digits.first, first != "0" else { return nil }
        input.rest = input.rest[digits.endIndex...]
        return String(String.UnicodeScalarView(digits))
    }

    private mutating func counts() -> ClosedRange<Int>? {
        if input.take("*") { return 0...Int.max }
        if input.take("+") { return 1...Int.max }
        if input.take("?") { return 0...1 }
        var ahead = input
        guard ahead.take("{"), let inside = ahead.take(through: "}") else { return nil }
        let ends = inside.split(separator: ",", maxSplits: 1, omittingEmptySubsequences: false)
        guard let least = Int(ends[0]), let last = ends.last,
            let most = last.isEmpty ? Int.max : Int(last), 0 <= least, least <= most
        else { return nil }
        input = ahead
        return least...most
    }
}
