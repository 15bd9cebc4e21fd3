extension BrokerSettings {
    /// Transactions and producer ids.
    static let transactions: [Setting] = [
        Setting(
            "transaction.state.log.min.isr", .int, "2", in: .atLeast(1),
            "min.insync.replicas of the topic for transactions."),
        Setting(
            "transaction.state.log.load.buffer.size", .int, "5242880", in: .atLeast(1),
            "No effect. The broker reads transactions in pieces of 1 MiB."),
        Setting(
            "transaction.state.log.replication.factor", .short, "3", in: .atLeast(1),
            "Number of replicas of the topic for transactions. The broker creates fewer if there are fewer brokers."
        ),
        Setting(
            "transaction.state.log.num.partitions", .int, "50",
            in: .between(1, maxPartitionsAtOnce),
            "Number of partitions of the topic for transactions."),
        Setting(
            "transaction.state.log.segment.bytes", .int, "104857600", in: .atLeast(1048576),
            "Maximum size in bytes of a segment of the topic for transactions."),
        Setting(
            "transaction.partition.verification.enable", .boolean, "true", update: .clusterWide,
            "If true, the broker rejects a transactional write to a partition that is not part of the transaction."
        ),
        Setting(
            "producer.id.expiration.ms", .int, "86400000", in: .atLeast(1), update: .clusterWide,
            "Time in milliseconds after which the broker removes the state of an idle producer."),
        Setting(
            "producer.id.expiration.check.interval.ms", .int, "600000", in: .atLeast(1),
            "Interval in milliseconds at which the broker looks for idle producers."),
        Setting(
            "transactional.id.expiration.ms", .int, "604800000", in: .atLeast(1),
            "Time in milliseconds after which the broker removes an idle transactional id."),
        Setting(
            "transaction.max.timeout.ms", .int, "900000", in: .atLeast(1),
            "Maximum timeout in milliseconds that a client can request for its transactions."),
        Setting(
            "transaction.abort.timed.out.transaction.cleanup.interval.ms", .int, "10000",
            in: .atLeast(1),
            "Interval in milliseconds at which the broker looks for transactions that have timed out."
        ),
        Setting(
            "transaction.remove.expired.transaction.cleanup.interval.ms", .int, "3600000",
            in: .atLeast(1),
            "Interval in milliseconds at which the broker looks for idle transactional ids."),
        Setting(
            "transaction.two.phase.commit.enable", .boolean, "true",
            "If false, the broker refuses to prepare the transactions that it coordinates, so Flink's exactly-once sink "
                + "fails. Those that are prepared can still commit. Kafka's default is false."),
        Setting(
            "add.partitions.to.txn.retry.backoff.max.ms", .int, "100", in: .atLeast(0),
            "Maximum time in milliseconds for which the broker repeats the request to add a partition to a transaction."
        ),
        Setting(
            "add.partitions.to.txn.retry.backoff.ms", .int, "20", in: .atLeast(1),
            "Time in milliseconds between attempts to add a partition to a transaction."),
    ]
}
