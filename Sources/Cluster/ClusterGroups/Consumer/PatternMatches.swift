/// The topics that a member's pattern matches, and that the member may describe.
///
/// Patterns are matched before the lock of a group is taken, so that nobody waits for a long list of topics.
package struct PatternMatches: Sendable {
    let pattern: String
    /// Nil if the pattern is no regular expression.
    let topics: Set<String>?

    /// Matches a pattern against all topics; nil for no pattern or an empty one.
    package init?(of pattern: String?, in directory: TopicDirectory) throws(SearchInProgress) {
        guard let pattern, !pattern.isEmpty else { return nil }
        self.pattern = pattern
        topics = try directory.matching(pattern)
    }
}
