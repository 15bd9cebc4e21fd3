extension BrokerSettings {
    /// Quotas and metrics.
    static let quotas: [Setting] = [
        Setting(
            "quota.window.num", .int, "11", in: .atLeast(1),
            "Number of windows over which the broker measures client quotas."),
        Setting(
            "replication.quota.window.num", .int, "11", in: .atLeast(1),
            "No effect yet. Number of windows over which the broker measures replication quotas."),
        Setting(
            "alter.log.dirs.replication.quota.window.num", .int, "11", in: .atLeast(1),
            "No effect yet. Number of windows over which the broker measures moves between data directories."
        ),
        Setting(
            "controller.quota.window.num", .int, "11", in: .atLeast(1),
            "Number of windows over which the broker measures quotas for changes of topics."),
        Setting(
            "quota.window.size.seconds", .int, "1", in: .atLeast(1),
            "Length in seconds of a window for client quotas."),
        Setting(
            "replication.quota.window.size.seconds", .int, "1", in: .atLeast(1),
            "No effect yet. Length in seconds of a window for replication quotas."),
        Setting(
            "alter.log.dirs.replication.quota.window.size.seconds", .int, "1", in: .atLeast(1),
            "No effect yet. Length in seconds of a window for moves between data directories."),
        Setting(
            "controller.quota.window.size.seconds", .int, "1", in: .atLeast(1),
            "Length in seconds of a window for quotas for changes of topics."),
        Setting(
            "client.quota.callback.class", .class, nil,
            "Not supported. Java class that chooses quotas. The broker does not start if it is set."
        ),
        Setting(
            "metrics.num.samples", .int, "2", in: .atLeast(1),
            "No effect. Number of samples of Kafka's metrics."),
        Setting(
            "metrics.sample.window.ms", .long, "30000", in: .atLeast(1),
            "No effect. Window in milliseconds of Kafka's metrics."),
        Setting(
            "metric.reporters", .list, "org.apache.kafka.common.metrics.JmxReporter", in: .distinct,
            update: .clusterWide, "No effect. Java classes that report Kafka's metrics."),
        Setting("metrics.recording.level", .string, "INFO", "No effect. Level of Kafka's metrics."),
        Setting(
            "kafka.metrics.reporters", .list, "", in: .distinct,
            "No effect. Java classes that report Kafka's older metrics."),
        Setting(
            "kafka.metrics.polling.interval.secs", .int, "10", in: .atLeast(1),
            "No effect. Interval in seconds of Kafka's older metrics."),
        Setting(
            "telemetry.max.bytes", .int, "1048576", in: .atLeast(1),
            "Maximum size in bytes of metrics that a client sends in one request, before and after decompression."
        ),
    ]
}
