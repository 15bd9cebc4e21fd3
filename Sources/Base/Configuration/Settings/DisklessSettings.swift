extension TopicSettings {
    package static let disklessName: String = "diskless.enable"
    package static let disklessRackName: String = "strom.diskless.rack"

    static let diskless: [Setting] = [
        Setting(
            disklessName, .boolean, "false", update: .clusterWide,
            "If true, the object store makes the records durable instead of the disks of several replicas. It can be set only when the topic is created, and log.diskless.enable is its default. It turns remote.storage.enable on, and overrides the replication factor and strom.durability."
        ),
        Setting(
            disklessRackName, .string, "", update: .clusterWide,
            "The broker.rack whose brokers lead the partitions of a diskless topic, as long as one of them can. An empty value spreads the partitions over all brokers."
        ),
    ]

}

extension BrokerSettings {
    static let diskless: [Setting] = [
        Setting(
            DisklessConfiguration.defaultSetting, .boolean, "false",
            "Default of diskless.enable for new topics, including the internal ones. Existing topics stay as they are. Give all nodes the same value, because that of the active controller counts."
        ),
        Setting(
            "diskless.append.commit.interval.ms", .int, "250", in: .between(1, 5000),
            "Shortest time between two uploads of a broker's new records for diskless topics, unless diskless.append.buffer.max.bytes have come together. It is halved while an idempotent producer of librdkafka can send no more. A shorter time lowers the latency and costs more requests."
        ),
        Setting(
            "diskless.append.buffer.max.bytes", .int, "4194304", in: .between(1024, 67_108_864),
            "Size at which a broker uploads the new records of diskless topics at once. It keeps up to eight such objects in memory."
        ),
        Setting(
            RelayPorts.setting, .string, "",
            "Ports at which this broker relays the clients of its broker.rack to the leaders of diskless partitions in other zones, such as 9100-9131. The first port plus a broker's id leads to that broker. A range belongs to the first listener that is not inter.broker.listener.name, unless it has a name, as in PLAINTEXT:9100-9131,SSL:9200-9231."
        ),
        Setting(
            "strom.diskless.delete.delay.ms", .long, "3600000", in: .atLeast(60_000),
            "Time after its upload for which the object store keeps an object of a write-ahead log whose records are in the tier. The controller's value counts."
        ),
        Setting(
            DisklessConfiguration.metadataSetting, .boolean, "false",
            "If true, the controller keeps the cluster's metadata in the object store, so that it needs no durable disk. It can be set only for a new cluster, and needs CLUSTER_ID, node.id and exactly one voter in controller.quorum.voters."
        ),
        Setting(
            DisklessConfiguration.formerAddressSetting, .string, "",
            "The HOST:PORT that the controller had before, if strom.metadata.in.tier is true and its address in controller.quorum.voters has changed. Without it the controller refuses to start, so that a copied configuration cannot take over a running cluster."
        ),
    ]
}
