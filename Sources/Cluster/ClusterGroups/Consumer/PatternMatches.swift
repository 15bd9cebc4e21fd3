/// The topics that patterns match, at one version of the topics.
///
/// Patterns are matched before the lock of a group is taken, so that nobody waits for a long list of topics.
package struct PatternMatches: Sendable {
    /// As ``TopicDirectory/version``.
    let version: Int64?
    /// By pattern; nil for one that is no regular expression.
    private let found: [String: Set<String>?]

    /// Matches the patterns against all topics.
    package init(of patterns: some Sequence<String>, in topics: TopicDirectory) {
        version = topics.version
        found = Dictionary(
            patterns.map { ($0, topics.matching($0)) }, uniquingKeysWith: { first, _ in first })
    }

    /// The topics that a pattern matches; nil if it was not among those asked for, or is no regular expression.
    subscript(pattern: String) -> Set<String>? {
        found[pattern] ?? nil
    }
}
