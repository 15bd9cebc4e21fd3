extension BrokerSettings {
    /// Copies on other brokers.
    static let replication: [Setting] = [
        Setting(
            "controller.socket.timeout.ms", .int, "30000",
            "No effect yet. Timeout in milliseconds of connections between controller and brokers."),
        Setting(
            "default.replication.factor", .int, nil, in: .atLeast(1),
            "Number of replicas of a new topic if the request does not set it. By default 3, or as many as there are brokers."
        ),
        Setting(
            "replica.lag.time.max.ms", .long, "30000",
            "Time in milliseconds after which a follower is out of sync if it has not caught up."
        ),
        Setting(
            "strom.replica.slow.ms", .int, "100", in: .atLeast(0),
            "Time in milliseconds after which a follower is late with a record that enough other replicas have. One that is often late, or ten times as late, leaves the in-sync set for a while. 0 turns this off. Topics with `async` durability keep their slow followers."
        ),
        Setting(
            "replica.socket.timeout.ms", .int, "30000",
            "Timeout in milliseconds of a follower's connection to its leader."),
        Setting(
            "replica.socket.receive.buffer.bytes", .int, "65536",
            "No effect yet. Size in bytes of the receive buffer of a follower's connection."),
        Setting(
            "replica.fetch.max.bytes", .int, "1048576", in: .atLeast(0),
            "Size in bytes that a follower requests for each partition."),
        Setting(
            "replica.fetch.wait.max.ms", .int, "500",
            "Maximum time in milliseconds that a leader waits for records before it answers a follower."
        ),
        Setting(
            "replica.fetch.backoff.ms", .int, "1000", in: .atLeast(0),
            "Time in milliseconds that a follower waits after a failed fetch."),
        Setting(
            "replica.fetch.min.bytes", .int, "1",
            "No effect. A leader sends records to its followers at once."),
        Setting(
            "replica.fetch.response.max.bytes", .int, "10485760", in: .atLeast(0),
            "Maximum size in bytes of a response to a follower's fetch."),
        Setting(
            "strom.replica.catch.up.bytes", .int, "196608", in: .atLeast(1),
            "While producers write, a follower that is not in sync gets so many bytes in each fetch, plus twice what they have written since its last one. With more it catches up sooner, and producers wait longer."
        ),
        Setting(
            "num.replica.fetchers", .int, "1", in: .atLeast(1), update: .clusterWide,
            "Number of connections that a follower opens to each leader."),
        Setting(
            "replica.high.watermark.checkpoint.interval.ms", .long, "5000",
            "Interval in milliseconds at which the broker writes high watermarks, recovery points and log start offsets to the disk."
        ),
        Setting(
            "fetch.purgatory.purge.interval.requests", .int, "1000",
            "No effect. Strom has no purgatory."),
        Setting(
            "producer.purgatory.purge.interval.requests", .int, "1000",
            "No effect. Strom has no purgatory."),
        Setting(
            "delete.records.purgatory.purge.interval.requests", .int, "1",
            "No effect. Strom has no purgatory."),
        Setting(
            "auto.leader.rebalance.enable", .boolean, "true",
            "If true, leadership returns to the preferred replicas without a command."
        ),
        Setting(
            "leader.imbalance.check.interval.seconds", .long, "300", in: .atLeast(1),
            "Interval in seconds at which the controller looks for partitions without their preferred leader."
        ),
        Setting(
            "unclean.leader.election.interval.ms", .long, "300000", in: .atLeast(1),
            "Interval in milliseconds at which the controller looks for partitions that need an unclean election."
        ),
        Setting(
            "unclean.leader.election.enable", .boolean, "false", update: .clusterWide,
            "If true, a replica that is not in sync can become leader, and records can be lost."
        ),
        Setting(
            "security.inter.broker.protocol", .string, "PLAINTEXT",
            in: .oneOf(["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"]),
            "Security protocol between brokers if inter.broker.listener.name is not set."
        ),
        Setting(
            "inter.broker.listener.name", .string, nil,
            "Name of the listener for connections between brokers. It must be in listeners. max.connections does not limit it."
        ),
        Setting(
            "replica.selector.class", .string, nil,
            "Replica from which a consumer reads: the leader, or, with org.apache.kafka.common.replica.RackAwareReplicaSelector, one in the consumer's rack."
        ),
    ]
}
