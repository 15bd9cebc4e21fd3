/// Members that subscribe by a pattern.
///
/// As in Kafka, a new pattern counts after the heartbeat that brought it: its topics are assigned with the next one.
/// A pattern that the group knows already counts at once, and so do new topics that it matches.
///
/// Members may have different permissions. So a pattern has the topics that any of its members may describe, and a member is
/// assigned none that are hidden from it. A member learns its assignment only by a heartbeat, which first brings its
/// ``Visibility`` up to date. So the group can offer a new topic to all members at once, and need not store what is hidden.
extension ConsumerGroup {
    /// Which topics of its pattern a member could not describe at its last heartbeat.
    struct Visibility: Sendable {
        let hidden: Set<String>
        /// The version of the topics that this holds for; nil once the pattern has gained a topic.
        let version: Int64?
        let permissions: TopicDirectory.Permissions?
    }

    /// Whether a member's pattern need not be matched again, because the topics and its permissions are the same.
    func hasCurrentMatches(_ place: Int, _ topics: TopicDirectory) -> Bool {
        guard members[place].pattern != nil else { return true }
        guard let known = visibilities[members[place].id] else { return false }
        return topics.isKnown(by: known.version) && known.permissions == topics.permissions
    }

    /// Takes over what a known pattern matches for a member now.
    ///
    /// - Returns: whether other topics are hidden from it than before, so that the epoch must move.
    mutating func renewMatches(_ found: PatternMatches?, at place: Int, _ topics: TopicDirectory)
        -> Bool
    {
        guard let pattern = found?.pattern, let visible = found?.topics,
            pattern == members[place].pattern, let old = matches[pattern]
        else { return false }
        let id: String = members[place].id
        // An older image may lack a topic that another event loop has seen.
        let isLatest: Bool = (topics.version ?? .max) >= (matchesVersion ?? .min)
        if isLatest { matchesVersion = topics.version }
        let hidden: Set<String> = old.subtracting(visible).filter {
            !isLatest || topics.topic($0) != nil
        }
        let all: Set<String> = visible.union(hidden)
        if !all.isSubset(of: old) {
            visibilities = visibilities.mapValues {
                Visibility(hidden: $0.hidden, version: nil, permissions: nil)
            }
        }
        if all != old { match(pattern, all) }
        let wasHidden: Set<String> = visibilities[id]?.hidden.intersection(all) ?? []
        visibilities[id] = Visibility(
            hidden: hidden, version: topics.version, permissions: topics.permissions)
        if !hidden.isEmpty { forgetTopicsHiddenFromAll(of: pattern) }
        return hidden != wasHidden
    }

    /// Takes over what a new pattern matches; its topics are assigned from the next heartbeat on.
    ///
    /// - Returns: whether there are such topics, so that the epoch must move.
    mutating func takeNewMatches(_ found: PatternMatches?, at place: Int, _ topics: TopicDirectory)
        -> Bool
    {
        guard let pattern = found?.pattern, let visible = found?.topics,
            pattern == members[place].pattern, matches[pattern] == nil
        else { return false }
        match(pattern, visible)
        _ = renewMatches(found, at: place, topics)
        if !visible.isEmpty { _ = refreshSubscriptions(topics) }
        return !visible.isEmpty
    }

    private mutating func forgetTopicsHiddenFromAll(of pattern: String) {
        guard let all = matches[pattern] else { return }
        var hidden: Set<String> = all
        for member in members where member.pattern == pattern && !hidden.isEmpty {
            hidden.formIntersection(visibilities[member.id]?.hidden ?? [])
        }
        if !hidden.isEmpty { match(pattern, all.subtracting(hidden)) }
    }

    private mutating func match(_ pattern: String, _ topics: Set<String>) {
        matches[pattern] = topics
        topicsVersion = nil
        records.append(.regularExpression(pattern, topics))
    }

    /// Forgets the patterns that no member subscribes to any more.
    mutating func forgetUnusedPatterns() {
        for pattern in matches.keys.sorted() where subscriptions.patterns[pattern] == nil {
            matches[pattern] = nil
            records.append(.regularExpression(pattern, nil))
        }
    }
}
