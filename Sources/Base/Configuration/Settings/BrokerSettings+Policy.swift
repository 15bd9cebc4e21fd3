extension BrokerSettings {
    /// The rules for new topics, which take the place of Kafka's policy classes.
    static let topicPolicy: [Setting] = [
        Setting(
            "strom.topic.name.pattern", .string, "", update: .clusterWide,
            "Regular expression (RE2) that the whole name of a new topic must match. An empty value allows every name."
        ),
        bound("min.partitions", "Minimum number of partitions of a new topic."),
        bound(
            "max.partitions", "Maximum number of partitions of a new topic, or of one that grows."),
        bound("min.replicas", "Minimum replication factor of a new topic that is not diskless."),
        bound("max.replicas", "Maximum replication factor of a new topic that is not diskless."),
        bound(
            "min.retention.ms",
            "Minimum retention.ms that a topic can be given, if its cleanup.policy includes delete."
        ),
        bound(
            "max.retention.ms",
            "Maximum retention.ms that a topic can be given, if its cleanup.policy includes delete. It also refuses unlimited retention."
        ),
    ]

    private static func bound(_ name: String, _ summary: String) -> Setting {
        Setting(
            "strom.topic.\(name)", .long, "-1", in: .either(-1, or: 1...(.max)),
            update: .clusterWide, "\(summary) -1 means no limit.")
    }
}
