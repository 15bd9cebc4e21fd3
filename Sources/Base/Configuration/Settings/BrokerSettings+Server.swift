extension BrokerSettings {
    /// The server as a whole.
    static let server: [Setting] = [
        Setting(
            "broker.id", .int, "-1",
            "Older name of node.id. It has an effect only if node.id is not set."),
        Setting(
            "message.max.bytes", .int, "1048588", in: .atLeast(0), update: .clusterWide,
            "Maximum size in bytes of a record batch. Topics can override it with max.message.bytes."
        ),
        Setting(
            "num.io.threads", .int, "8", in: .atLeast(1), update: .clusterWide,
            "No effect. strom.loops sets the number of threads that serve clients."),
        Setting(
            "num.replica.alter.log.dirs.threads", .int, nil,
            "No effect. One thread moves replicas between data directories."),
        Setting(
            "background.threads", .int, "10", in: .atLeast(1), update: .clusterWide,
            "No effect. Number of threads of Kafka's scheduler."),
        Setting(
            "request.timeout.ms", .int, "30000",
            "Maximum time in milliseconds that a request waits for a change of the metadata or for a transaction coordinator."
        ),
        Setting(
            "socket.connection.setup.timeout.ms", .long, "10000",
            "No effect yet. Timeout in milliseconds of the first attempt to connect to another broker."
        ),
        Setting(
            "socket.connection.setup.timeout.max.ms", .long, "30000",
            "No effect yet. Maximum timeout in milliseconds of attempts to connect to another broker."
        ),
        Setting(
            ConfigProviders.setting, .list, "", in: .distinct, update: .clusterWide,
            "Names of the providers that replace ${provider:path:key} in the settings with which a node starts; config.providers.NAME.class has the class of each. Values that are stored in the cluster cannot have references."
        ),
        Setting(
            "authorizer.class.name", .string, "",
            "Class that decides what clients may do: org.apache.kafka.metadata.authorizer.StandardAuthorizer, or empty. Without an authorizer every client may do everything."
        ),
        Setting(
            "super.users", .string, "",
            "Principals that may do everything, such as User:admin;User:broker. The broker does not start with them and without an authorizer."
        ),
        Setting(
            "allow.everyone.if.no.acl.found", .boolean, "false",
            "If true, every client may use a resource that has no ACL. It needs an authorizer to have an effect."
        ),
        Setting(
            "early.start.listeners", .list, nil, in: .distinct,
            "No effect yet. Listeners that the broker opens before it has read all metadata."),
        Setting(
            "broker.rack", .string, nil,
            "Rack of this broker, as clients see it."
        ),
        Setting(
            "controlled.shutdown.enable", .boolean, "true",
            "No effect. The broker always moves leadership to other brokers before it stops."),
        Setting(
            "delete.topic.enable", .boolean, "true",
            "If false, the controller rejects requests to delete topics."),
        Setting(
            "compression.type", .string, "producer",
            in: .oneOf(["uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"]),
            update: .clusterWide,
            "Codec in which the broker stores record batches. producer keeps the codec of the producer."
        ),
        Setting(
            "compression.gzip.level", .int, "-1", in: .either(-1, or: 1...9), update: .clusterWide,
            "Compression level for compression.type=gzip. -1 means the default of the library."),
        Setting(
            "compression.lz4.level", .int, "9", in: .between(1, 17), update: .clusterWide,
            "Compression level for compression.type=lz4."),
        Setting(
            "compression.zstd.level", .int, "3", in: .between(-131072, 22), update: .clusterWide,
            "Compression level for compression.type=zstd."),
        Setting(
            "max.incremental.fetch.session.cache.slots", .int, "1000", in: .atLeast(0),
            "Maximum number of incremental fetch sessions."),
        Setting(
            "fetch.max.bytes", .int, "57671680", in: .atLeast(1024),
            "Maximum size in bytes of the records in a fetch response."),
        Setting(
            "max.request.partition.size.limit", .int, "2000", in: .atLeast(1),
            "Maximum number of partitions in a response to DescribeTopicPartitions."),
        Setting(
            "unstable.api.versions.enable", .boolean, "false",
            "No effect. Strom has no unstable API versions."),
        Setting(
            "unstable.feature.versions.enable", .boolean, "false",
            "No effect. Strom has no unstable feature versions."),
    ]
}
