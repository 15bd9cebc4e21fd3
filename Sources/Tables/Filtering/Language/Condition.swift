import Encoding
import Fields
import Security

/// A filter as a tree.
indirect enum Condition: FilterTree {
    case all([Condition])
    case any([Condition])
    case not(Condition)
    /// The index of a path, and what one of its values must meet.
    case field(Int, Test)

    /// What is asked of a value that is not null.
    enum Test {
        case present
        /// Comparing the value with one of the literals gives a result (-1, 0 or 1) in the range.
        case order(ClosedRange<Int>, [Literal])
        case pattern(TextPattern)
    }
}

/// A condition as a list of plain values, which can be evaluated without retaining anything.
struct FlatCondition {
    /// A node of the condition; its integers are positions in the lists of nodes, literals, patterns and paths.
    enum Node {
        case all(Range<Int>)
        case any(Range<Int>)
        case not(Int)
        case present(path: Int)
        case pattern(path: Int, Int)
        case order(path: Int, FieldUse, ClosedRange<Int>, literals: Range<Int>)
    }

    /// The last is the root.
    private(set) var nodes: [Node] = []
    private(set) var literals: [Literal] = []
    private(set) var patterns: [TextPattern] = []
    /// The literals of all lists, each by every meaning that it has.
    private(set) var listed: ConstantIndex = ConstantIndex(capacity: 0)

    init(_ condition: Condition) {
        _ = add([condition])
        listed = ConstantIndex(capacity: literals.count)
        for case .order(_, _, _, let list) in nodes where list.count > 1 {
            for position in list { enter(literals[position], at: position) }
        }
    }

    /// About its memory, with 1 MiB for each pattern.
    var byteCount: Int {
        literals.reduce(listed.byteCount + patterns.count * TextPattern.maxBytes) {
            $0 + 2 * MemoryLayout<Literal>.stride + $1.bytes.count
        }
    }

    private mutating func enter(_ literal: Literal, at position: Int) {
        if let number = literal.number {
            listed.add(listed.hash(of: number), at: position)
        } else {
            listed.add(listed.hash(of: unsafe literal.bytes.span.bytes), at: position)
        }
        if let short = literal.short { listed.add(listed.hash(of: short), at: position) }
        if let time = literal.instant { listed.add(listed.hash(of: time), at: position) }
        if let time = literal.timeOfDay { listed.add(listed.hash(of: time), at: position) }
    }

    private mutating func add(_ conditions: [Condition]) -> Range<Int> {
        let added = conditions.map { node(for: $0) }
        nodes += added
        return nodes.indices.suffix(added.count)
    }

    private mutating func node(for condition: Condition) -> Node {
        switch condition {
        case .all(let parts): return .all(add(parts))
        case .any(let parts): return .any(add(parts))
        case .not(let inner): return .not(add([inner]).lowerBound)
        case .field(let path, .present): return .present(path: path)
        case .field(let path, .pattern(let pattern)):
            patterns.append(pattern)
            return .pattern(path: path, patterns.count - 1)
        case .field(let path, .order(let orders, let own)):
            literals += own
            let use: FieldUse = own.allSatisfy { $0.short != nil } ? .shortNumbers : .comparison
            return .order(path: path, use, orders, literals: literals.indices.suffix(own.count))
        }
    }
}

/// A number or a text in a filter.
struct Literal {
    let bytes: [UInt8]
    let number: DecimalNumber?
    /// Its value, if it is a number of at most 15 digits without an exponent.
    private(set) var short: Double?
    /// The text read as a point in time or as a time of day, in nanoseconds, for comparison with such a field.
    private(set) var instant: Int128?
    private(set) var timeOfDay: Int128?

    /// `time` reads the times that are not ISO 8601, such as `-90m`, as milliseconds.
    init(text: [UInt8], time: (String) -> Int64?) {
        bytes = text
        number = nil
        guard DecimalNumber(unsafe text.span.bytes) == nil else { return }
        timeOfDay = TimeText.timeOfDay(unsafe text.span.bytes)
        instant =
            TimeText.instant(unsafe text.span.bytes)
            ?? time(String(decoding: text, as: UTF8.self)).map { Int128($0) * 1_000_000 }
    }

    init?(number text: [UInt8]) {
        guard let digits = DecimalNumber(unsafe text.span.bytes) else { return nil }
        bytes = text
        number = digits
        guard text.count <= 15, text.allSatisfy({ $0 <= UInt8(ascii: "9") }) else { return }
        short = Double(String(decoding: text, as: UTF8.self))
    }
}

/// What `matches`, `like`, `contains` and a search look for; RE2 takes linear time for all of them.
package struct TextPattern {
    /// The pattern as it was written in the filter.
    let text: [UInt8]
    let compiled: CompiledPattern
    /// The steps that each byte of text is charged in the filter's budget.
    private let cost: Int
    let prefilter: LiteralPrefilter

    /// The memory that RE2 may take for one.
    package static var maxBytes: Int { 1 << 20 }

    init?(expression: [UInt8]) {
        self.init(
            expression, as: expression, isLiteral: false, LiteralPrefilter(expression: expression))
    }

    private init?(
        _ text: [UInt8], as expression: [UInt8], isLiteral: Bool, _ prefilter: LiteralPrefilter
    ) {
        guard let compiled = CompiledPattern(String(decoding: expression, as: UTF8.self)) else {
            return nil
        }
        self.text = text
        self.compiled = compiled
        self.prefilter = prefilter
        // The automaton of a short literal fits into RE2's cache, whatever the text is.
        cost = isLiteral && compiled.size < 256 ? 1 : compiled.size
    }

    init?(containing text: [UInt8], inAnyCase: Bool = false) {
        let flags = Array((inAnyCase ? "(?i)" : "").utf8)
        self.init(
            text, as: flags + text.flatMap(Self.quoted), isLiteral: true, LiteralPrefilter(text))
    }

    package init?(like text: [UInt8]) {
        var expression = Array("(?s)^".utf8)
        var rest = text[...]
        while let byte = rest.popFirst() {
            switch Unicode.Scalar(byte) {
            case "%": expression += ".*".utf8
            case "_": expression += ".".utf8
            case "\\": expression += Self.quoted(rest.popFirst() ?? byte)
            default: expression += Self.quoted(byte)
            }
        }
        self.init(
            text, as: expression + "$".utf8, isLiteral: !text.contains(UInt8(ascii: "_")),
            LiteralPrefilter(text, without: "%_\\"))
    }

    /// Whether the text has a match.
    package func occurs(in text: RawSpan) -> Bool {
        prefilter.occurs(in: text) && compiled.occurs(in: text)
    }

    /// What matching the text may cost at worst.
    @inline(always) package func steps(for text: RawSpan) -> Int { cost * text.byteCount + 16 }

    private static func quoted(_ byte: UInt8) -> [UInt8] {
        byte < 0x80 ? Array("\\x{\(String(byte, radix: 16))}".utf8) : [byte]
    }
}
