import SchemaCore
import Security

/// A regular expression of a schema.
struct Pattern {
    let text: Name
    /// nil if RE2 lacks something that it needs.
    let compiled: CompiledPattern?
    /// See `PatternTranslation.size`.
    let size: Int

    /// The steps that a search may take: at worst RE2 follows every part of the pattern at each byte.
    func cost(of subject: String) -> Int { 4 + subject.utf8.count * (8 + size) / 32 }
}

/// Compiles each pattern of a schema once, and limits what they take together.
struct PatternTable {
    static let most: Int = 1_000
    /// Bytes of one pattern.
    static let longest: Int = 16_384
    /// The sum of the sizes.
    static let greatestSize: Int = 200_000
    /// RE2 gives up at 1 MiB, so a pattern that it refuses has cost no more than one of this size.
    private static let refusedSize: Int = 5_000

    private var patterns: [Name: Pattern] = [:]
    private var size: Int = 0

    /// The reason of an error continues a sentence that begins with the pattern's pointer.
    mutating func pattern(_ text: Name) throws(SchemaError) -> Pattern {
        if let pattern = patterns[text] { return pattern }
        guard patterns.count < Self.most else {
            throw SchemaError("is past the limit of \(Self.most) different patterns")
        }
        guard text.text.utf8.count <= Self.longest else {
            throw SchemaError("is a pattern of more than \(Self.longest) bytes")
        }
        let translation = PatternTranslation(text.text)
        let compiled = translation.flatMap { CompiledPattern($0.text) }
        let ownSize = translation?.size ?? 0
        size += compiled == nil ? min(ownSize, Self.refusedSize) : ownSize
        guard size <= Self.greatestSize else {
            throw SchemaError(
                "is past the limit of \(Self.greatestSize) characters in all patterns, "
                    + "with repetitions written out")
        }
        let pattern = Pattern(text: text, compiled: compiled, size: compiled == nil ? 0 : ownSize)
        patterns[text] = pattern
        return pattern
    }
}
