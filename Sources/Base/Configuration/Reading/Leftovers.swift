extension BrokerSettings {
    /// Why a name that older Kafka versions or images know has no meaning here; nil for other names.
    static func leftover(_ name: String) -> String? {
        if let reason = removed[name] { return reason }
        return families.first { name.hasPrefix($0.prefix) }?.reason
    }

    private static let removed: [String: String] = [
        "advertised.host.name": "Kafka 3.0 removed it. Use advertised.listeners",
        "advertised.port": "Kafka 3.0 removed it. Use advertised.listeners",
        "host.name": "Kafka 3.0 removed it. Use listeners",
        "port": "Kafka 3.0 removed it. Use listeners",
        "broker.id.generation.enable": "Strom does not use ZooKeeper",
        "reserved.broker.max.id": "Strom does not use ZooKeeper",
        "zookeeper.connect":
            "Strom does not use ZooKeeper, and each broker is a cluster of its own unless "
            + "controller.quorum.bootstrap.servers (KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS), "
            + "controller.quorum.voters or --join names the others",
        "control.plane.listener.name": "Strom does not use ZooKeeper",
        "inter.broker.protocol.version": "Kafka 4.0 removed it",
        "log.message.format.version": "Kafka 4.0 removed it. All records have format 2",
        "log.message.downconversion.enable": "Kafka 4.0 removed it. All records have format 2",
        "log.message.timestamp.difference.max.ms":
            "Kafka 4.0 removed it. Use log.message.timestamp.before.max.ms and .after.max.ms",
        "delegation.token.master.key": "Kafka 4.0 removed it. Use delegation.token.secret.key",
        "offsets.commit.required.acks": "Kafka 4.0 removed it. Commits wait for all replicas",
        "leader.imbalance.per.broker.percentage": "Kafka 4.0 removed it",
        "log.cleaner.hash.algorithm": "Kafka never used it",
        "password.encoder.secret": "Strom does not use ZooKeeper",
        "password.encoder.old.secret": "Strom does not use ZooKeeper",
        "quota.producer.default": "Kafka 3.0 removed it. Use client quotas",
        "quota.consumer.default": "Kafka 3.0 removed it. Use client quotas",
        "confluent.schema.registry.url":
            "topics validate by the schemas in this cluster's topic _schemas, and no other registry is asked",
        "confluent.key.schema.validation": "nothing is validated until it is set on a topic",
        "confluent.value.schema.validation": "nothing is validated until it is set on a topic",
        "create.topics": "create topics with `strom topic create`",
        "strom.api.masked.tables": "the catalog always refuses the tables of masked topics",
        "strom.host": "use KAFKA_LISTENERS or --host",
        "strom.port": "use KAFKA_LISTENERS or --port",
    ]

    private static let families: [(prefix: String, reason: String)] = [
        ("zookeeper.", "Strom does not use ZooKeeper"),
        ("confluent.", "only Confluent's broker uses it"),
        ("metrics.jmx.", "only Java's metrics use it"),
        ("rsm.config.", "only Kafka's plugins for tiered storage use it"),
        ("rlmm.config.", "only Kafka's plugins for tiered storage use it"),
    ]
}
