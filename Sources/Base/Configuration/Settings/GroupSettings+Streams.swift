extension GroupSettings {
    /// The settings of a streams group (KIP-1071).
    static let streams: [Setting] = [
        Setting(
            "streams.session.timeout.ms", .int, "45000", in: .atLeast(1), update: .clusterWide,
            synonyms: ["group.streams.session.timeout.ms"],
            "Time in milliseconds without a heartbeat after which the broker removes a member from the streams group."
        ),
        Setting(
            "streams.heartbeat.interval.ms", .int, "5000", in: .atLeast(1), update: .clusterWide,
            synonyms: ["group.streams.heartbeat.interval.ms"],
            "Interval in milliseconds between heartbeats of the streams group's members."),
        Setting(
            "streams.num.standby.replicas", .int, "0", in: .atLeast(0), update: .clusterWide,
            synonyms: ["group.streams.num.standby.replicas"],
            "Number of standby replicas of each task that has state."),
        Setting(
            "streams.initial.rebalance.delay.ms", .int, "3000", in: .atLeast(0),
            update: .clusterWide, synonyms: ["group.streams.initial.rebalance.delay.ms"],
            "Time in milliseconds that the first assignment of the streams group waits for more members."
        ),
        Setting(
            "streams.assignor.name", .string, nil, in: .oneOf([StreamsConfiguration.assignor]),
            update: .clusterWide, "No effect. Streams groups have one assignor, sticky."),
        Setting(
            "streams.rack.aware.assignment.tags", .list, "", in: .distinct, update: .clusterWide,
            synonyms: ["group.streams.rack.aware.assignment.tags"],
            "Client tags that members of the streams group should have. A member that lacks one is warned."
        ),
    ]
}
