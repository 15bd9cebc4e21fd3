/// How many members of a consumer group subscribe to each topic name and to each pattern.
struct SubscriptionCounts: Sendable {
    private(set) var topicNames: [String: Int] = [:]
    private(set) var patterns: [String: Int] = [:]

    /// Counts what a member subscribes to.
    ///
    /// - Returns: whether a topic or pattern got its first subscriber.
    mutating func add(_ member: ConsumerGroup.Member) -> Bool {
        let before = topicNames.count + patterns.count
        for name in member.topicNames { topicNames[name, default: 0] += 1 }
        if let pattern = member.pattern { patterns[pattern, default: 0] += 1 }
        return topicNames.count + patterns.count > before
    }

    /// Takes back what ``add(_:)`` counted.
    ///
    /// - Returns: whether a topic or pattern lost its last subscriber.
    mutating func remove(_ member: ConsumerGroup.Member) -> Bool {
        let before = topicNames.count + patterns.count
        for name in member.topicNames { Self.decrease(&topicNames, name) }
        if let pattern = member.pattern { Self.decrease(&patterns, pattern) }
        return topicNames.count + patterns.count < before
    }

    private static func decrease(_ counts: inout [String: Int], _ key: String) {
        guard let count = counts[key] else { return }
        counts[key] = count > 1 ? count - 1 : nil
    }
}
