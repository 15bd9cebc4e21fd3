/// The conditions that a ``FilterParser`` joins.
package protocol FilterTree {
    static func all(_ parts: [Self]) -> Self
    static func any(_ parts: [Self]) -> Self
    /// The negation, which decides what a null means: it passes in a filter of records, and fails in SQL.
    static func not(_ inner: Self) -> Self
}

/// The grammar of the filters of records and of rows, parsed by recursive descent.
///
///     filter     = term {"or" term}
///     term       = factor {"and" factor}
///     factor     = "not" factor | "(" filter ")" | subject comparison
///     comparison = sign constant | "is" ["not"] "null" | ["not"] ("in" "(" constants ")" | own test)
///
/// A conforming type is a *dialect*. It reads the subjects and the constants, because a column has a type that tells how
/// to read its constants, while a field of a record has none.
package protocol FilterParser {
    associatedtype Tree: FilterTree
    associatedtype Subject
    associatedtype Constant

    var reader: FilterReader { get set }
    /// Whether `= null` means `is null`.
    static var equatesNull: Bool { get }
    /// Whether a subject may be called `not` without quotes.
    static var allowsNotAsName: Bool { get }

    mutating func readSubject() throws -> Subject
    mutating func readConstant(for subject: Subject) throws -> Constant
    /// Reads one of the dialect's own tests, such as `between 1 and 2`; it throws if none comes next.
    mutating func readOwnTest(of subject: Subject) throws -> Tree
    /// The condition that the subject is not null.
    func presence(of subject: Subject) -> Tree
    /// The condition that comparing the subject with one of the constants gives a result (-1, 0 or 1) in the range.
    func ordering(of subject: Subject, in orders: ClosedRange<Int>, _ constants: [Constant]) -> Tree
}

/// The comparison operators; each comes before any shorter operator that is its prefix.
private let signs: [(text: String, orders: ClosedRange<Int>, isNegated: Bool)] = [
    ("<>", 0...0, true), ("!=", 0...0, true), ("==", 0...0, false), ("=", 0...0, false),
    ("<=", -1...0, false), (">=", 0...1, false), ("<", -1 ... -1, false), (">", 1...1, false),
]

extension FilterParser {
    /// Reads the whole filter; an empty one lets everything pass.
    package mutating func filter() throws -> Tree {
        guard !reader.isAtEnd else { return .all([]) }
        let condition = try alternatives(depth: 0)
        guard reader.isAtEnd else { throw reader.expected("`and`, `or` or the end") }
        return condition
    }

    private mutating func alternatives(depth: Int) throws -> Tree {
        var any: [Tree] = []
        repeat {
            var all: [Tree] = []
            repeat { all.append(try factor(depth: depth)) } while reader.take("and")
            any.append(all.count == 1 ? all[0] : .all(all))
        } while reader.take("or")
        return any.count == 1 ? any[0] : .any(any)
    }

    private mutating func factor(depth: Int) throws -> Tree {
        guard depth <= FilterReader.maxDepth else {
            throw reader.error("a filter has at most \(FilterReader.maxDepth) levels")
        }
        if takesNegation() { return .not(try factor(depth: depth + 1)) }
        if reader.take("(") {
            let inner = try alternatives(depth: depth + 1)
            try reader.require(")")
            return inner
        }
        return try comparison(of: readSubject())
    }

    /// Takes a `not`, unless it is the name of a subject.
    private mutating func takesNegation() -> Bool {
        var next: FilterReader = reader
        let isName: Bool =
            Self.allowsNotAsName && next.take("not")
            && (next.take(".") || signs.contains { next.take($0.text) })
        return !isName && reader.take("not")
    }

    private mutating func comparison(of subject: Subject) throws -> Tree {
        for sign in signs where reader.take(sign.text) {
            let test: Tree =
                Self.equatesNull && sign.orders == 0...0 && reader.take("null")
                ? .not(presence(of: subject))
                : ordering(of: subject, in: sign.orders, [try readConstant(for: subject)])
            return sign.isNegated ? .not(test) : test
        }
        let isNullTest: Bool = reader.take("is")
        let isNegated: Bool = reader.take("not")
        if isNullTest { try reader.require("null") }
        let test: Tree = isNullTest ? presence(of: subject) : try wordedTest(of: subject)
        return isNegated == isNullTest ? test : .not(test)
    }

    private mutating func wordedTest(of subject: Subject) throws -> Tree {
        guard reader.take("in") else { return try readOwnTest(of: subject) }
        try reader.require("(")
        var constants: [Constant] = []
        repeat {
            try reader.countListed()
            constants.append(try readConstant(for: subject))
        } while reader.take(",")
        try reader.require(")")
        return ordering(of: subject, in: 0...0, constants)
    }
}
