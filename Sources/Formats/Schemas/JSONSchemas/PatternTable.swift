import SchemaCore
import Security

/// A regular expression of a schema.
struct Pattern: Sendable {
    enum Form {
        /// See `PatternTranslation.size`.
        case compiled(CompiledPattern, size: Int)
        case tree(PatternTree, recalled: Set<String>)
        /// A text that is no regular expression never rejects a value.
        case unchecked
    }

    let text: Name
    let form: Form

    /// Whether any part of the subject matches; nil if the pattern is unchecked.
    ///
    /// `spend` gets the steps of the search, and more than any budget has if the search gives up.
    func occurs<Failure>(in subject: String, spend: (Int) throws(Failure) -> Void) throws(Failure)
        -> Bool?
    {
        switch form {
        case .compiled(let compiled, let size):
            // At worst RE2 follows every part of the pattern at each byte.
            try spend(4 + subject.utf8.count * (8 + size) / 32)
            return compiled.occurs(in: subject)
        case .tree(let tree, let recalled):
            var search = PatternSearch(in: subject, recalling: recalled)
            let found = search.finds(tree)
            try spend(found == nil ? .max / 2 : search.steps + subject.utf8.count / 4)
            return found
        case .unchecked:
            try spend(4)
            return nil
        }
    }
}

/// Compiles each pattern of a schema once, and limits what they take together.
struct PatternTable {
    /// The maximum number of distinct patterns in a schema, which bounds the time to compile them.
    static let maxPatterns: Int = 1_000
    /// The maximum size of one pattern.
    static let maxPatternBytes: Int = 16_384
    /// The maximum sum of `Pattern.size` over all patterns, which bounds their memory.
    static let maxTotalSize: Int = 200_000
    /// The size that is charged for a pattern that RE2 refuses.
    ///
    /// RE2 gives up at 1 MiB, so the attempt has cost no more than a pattern of this size.
    static let refusedSize: Int = 5_000

    private var patterns: [Name: Pattern] = [:]
    /// The first one that is not checked.
    private(set) var unchecked: String?
    private var size: Int = 0

    /// Compiles a pattern, or returns it from the table.
    ///
    /// An error's reason lacks its subject: the caller puts the pattern's JSON pointer before it.
    mutating func pattern(_ text: Name) throws(SchemaError) -> Pattern {
        if let pattern = patterns[text] { return pattern }
        guard patterns.count < Self.maxPatterns else {
            throw SchemaError("is past the limit of \(Self.maxPatterns) different patterns")
        }
        guard text.text.utf8.count <= Self.maxPatternBytes else {
            throw SchemaError("is a pattern of more than \(Self.maxPatternBytes) bytes")
        }
        let translation = PatternTranslation(text.text)
        let compiled = translation.flatMap { CompiledPattern($0.text) }
        let ownSize = translation?.size ?? 0
        var form = Pattern.Form.unchecked
        if let compiled {
            form = .compiled(compiled, size: ownSize)
            size += ownSize
        } else {
            var parser = PatternParser(text.text)
            if let tree = parser.tree() { form = .tree(tree, recalled: parser.recalled) }
            size += min(max(ownSize, parser.size), Self.refusedSize)
        }
        if case .unchecked = form { unchecked = unchecked ?? text.text }
        guard size <= Self.maxTotalSize else {
            throw SchemaError(
                "is past the limit of \(Self.maxTotalSize) characters in all patterns, "
                    + "with repetitions written out")
        }
        let pattern = Pattern(text: text, form: form)
        patterns[text] = pattern
        return pattern
    }
}
