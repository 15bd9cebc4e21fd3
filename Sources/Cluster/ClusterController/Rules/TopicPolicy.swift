import ClusterMetadata
import Configuration

/// The operator's rules for topics: a pattern for names, and bounds for partitions, replicas and retention.
///
/// They judge only what a request gives a topic, so a topic that is older than a rule stays usable.
struct TopicPolicy {
    static let patternName: String = "strom.topic.name.pattern"

    private let values: SettingValues

    /// Takes what is set for all brokers, and what this controller was started with.
    init(_ cluster: [String: String], given: [String: String]) {
        values = SettingValues(BrokerLayers(cluster: cluster, given: given))
    }

    var pattern: String { values.text(Self.patternName) ?? "" }

    /// Returns the name by which a new topic is judged.
    ///
    /// A replacement ends by creating its table again, so its temporary topic stands for the table. The name of such a
    /// topic is the table's, the infix, and a time in hexadecimal digits.
    static func judgedName(of topic: String, _ overrides: [String: String]) -> String {
        let infix: String = TopicSettings.replacementInfix
        let digits: Int = topic.reversed().prefix(while: \.isHexDigit).count
        let table: String = String(topic.dropLast(digits + infix.count))
        let isTemporary: Bool =
            overrides[TopicSettings.replacementName] != nil && (1...16).contains(digits)
            && topic.hasPrefix(table + infix) && !spares(table)
        return isTemporary ? table : topic
    }

    /// Throws unless a topic may be created; `replicas` is nil for a diskless one.
    func check(
        new topic: String, among names: NamePattern, partitions: Int, replicas: Int?,
        _ settings: TopicConfiguration
    ) throws(ClusterError) {
        guard !Self.spares(topic) else { return }
        guard names.allows(topic) else {
            throw .policyViolation(
                "The name of a new topic must match \(names.text) (\(Self.patternName)).")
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

    /// Throws if a rule has got its new value for only one broker, or that leaves a minimum above its maximum.
    func check(changed name: String, of resource: ConfigResource) throws(SettingError) {
        guard name.hasPrefix("strom.topic."), BrokerSettings.row(name) != nil else { return }
        guard resource == .allBrokers else {
            throw .conflict([name], "\(name) is a setting of all brokers")
        }
        guard name != Self.patternName else { return }
        let bound: Substring = name.dropFirst("strom.topic.min.".count)
        let (min, max): (String, String) = ("strom.topic.min.\(bound)", "strom.topic.max.\(bound)")
        let (least, most): (Int64, Int64) = (values.number(min), values.number(max))
        guard most >= 0, least > most else { return }
        throw .conflict([min, max], "\(min) is \(least), which is more than \(max) (\(most))")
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
