import ClusterMetadata
import Configuration

/// The operator's rules for topics: a pattern for names, and bounds for partitions, replicas and retention.
///
/// They judge only what a request gives a topic, so a topic that is older than a rule stays usable.
final class TopicPolicy {
    static let patternName: String = "strom.topic.name.pattern"

    private let values: SettingValues
    private let pattern: String
    private let expression: RegularExpression?

    /// Takes what is set for all brokers, and what this controller was started with.
    init(_ layers: BrokerLayers) {
        values = SettingValues(BrokerLayers(cluster: layers.cluster, given: layers.given))
        pattern = values.text(Self.patternName) ?? ""
        expression = pattern.isEmpty ? nil : RegularExpression(pattern)
    }

    /// Throws unless a topic may be created; `replicas` is nil for a diskless one.
    func check(
        new topic: String, partitions: Int, replicas: Int?, _ settings: TopicConfiguration
    ) throws(ClusterError) {
        guard !Self.spares(topic) else { return }
        guard pattern.isEmpty || expression?.matches(topic) == true else {
            throw .policyViolation(
                "The name of a new topic must match \(pattern) (\(Self.patternName)).")
        }
        try check(Int64(partitions), "partitions", as: "number of partitions")
        if let replicas { try check(Int64(replicas), "replicas", as: "replication factor") }
        try checkRetention(of: topic, settings, replacing: nil)
    }

    /// Throws unless an existing topic may have so many partitions; a step towards the minimum passes.
    func checkGrowth(of topic: String, to count: Int) throws(ClusterError) {
        guard !Self.spares(topic), Int64(count) > values.number("strom.topic.min.partitions") else {
            return
        }
        try check(Int64(count), "partitions", as: "number of partitions")
    }

    /// Throws unless a topic may get the retention of these settings, or has it already.
    func checkRetention(
        of topic: String, _ new: TopicConfiguration, replacing old: TopicConfiguration?
    ) throws(ClusterError) {
        guard !Self.spares(topic), let time = Self.retention(new),
            time != old.flatMap(Self.retention)
        else { return }
        try check(time, "retention.ms", as: "retention.ms")
    }

    /// Throws unless the changes leave a pattern that compiles.
    static func checkPattern(in changes: [ConfigChange]) throws(SettingError) {
        for change in changes where change.name == patternName {
            guard let text = change.value, RegularExpression(text) == nil else { continue }
            throw .badValue(patternName, value: text, allowed: "a regular expression of RE2")
        }
    }

    private func check(_ value: Int64, _ bound: String, as noun: String) throws(ClusterError) {
        for (end, words) in [("min", "at least"), ("max", "at most")] {
            let name: String = "strom.topic.\(end).\(bound)"
            let limit: Int64 = values.number(name)
            guard limit >= 0, end == "min" ? value < limit : value > limit else { continue }
            throw .policyViolation(
                "The \(noun) must be \(words) \(limit) (\(name)), and would be "
                    + (value == .max ? "unlimited." : "\(value)."))
        }
    }

    /// The largest number stands for no limit, and nil for a topic whose records do not expire.
    private static func retention(_ settings: TopicConfiguration) -> Int64? {
        guard settings.cleanupPolicy.contains(.delete) else { return nil }
        return settings.retentionMs < 0 ? .max : settings.retentionMs
    }

    private static func spares(_ topic: String) -> Bool { TopicName.isOfBrokers(topic) }
}
