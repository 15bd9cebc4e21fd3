/// Members that subscribe by a pattern.
///
/// As in Kafka, a new pattern counts after the heartbeat that brought it: its topics are assigned with the next one.
/// A pattern that the group knows already counts at once, and so do new topics that it matches.
extension ConsumerGroup {
    /// The patterns in use that must be matched again, since the topics have changed.
    package func outdatedPatterns(_ topics: TopicDirectory) -> [String] {
        topics.isKnown(by: matchesVersion) ? [] : Array(subscriptions.patterns.keys)
    }

    /// Takes over what the known patterns match now.
    mutating func renewMatches(_ found: PatternMatches) {
        for pattern in matches.keys.sorted() {
            guard let topics = found[pattern], topics != matches[pattern] else { continue }
            match(pattern, topics)
        }
    }

    /// Takes over what new patterns match; their topics are assigned from the next heartbeat on.
    ///
    /// - Returns: whether there are such topics, so that the epoch must move.
    mutating func takeNewMatches(_ found: PatternMatches, _ topics: TopicDirectory) -> Bool {
        var isNew = false
        for pattern in subscriptions.patterns.keys.sorted() where matches[pattern] == nil {
            guard let topics = found[pattern] else { continue }
            match(pattern, topics)
            isNew = isNew || !topics.isEmpty
        }
        if subscriptions.patterns.keys.allSatisfy({ found[$0] != nil }) {
            matchesVersion = found.version
        }
        if isNew { _ = refreshSubscriptions(topics) }
        return isNew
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
