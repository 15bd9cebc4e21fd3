extension BrokerSettings {
    /// Strom's own settings, and the throttles that are dynamic-only in Kafka.
    static let own: [Setting] = [
        Setting(
            "strom.cluster.name", .string, "", update: .clusterWide,
            "Name of the cluster, such as production. The console shows it on every page, and in every dialog."
        ),
        Setting(
            "strom.loops", .int, "0", in: .between(0, 1024),
            "Number of event loops. Each loop has one thread. 0 means one loop for each processor."),
        Setting(
            "strom.durability", .string, "sync", in: .oneOf(["sync", "async"]),
            update: .clusterWide,
            "When the broker confirms a write with acks=all: after the records are on the disk (sync) or in the page cache (async)."
        ),
        Setting(
            "strom.sync.threads", .int, "2", in: .between(1, 64),
            "Number of threads that sync logs to the disk."),
        Setting(
            "strom.journal.bytes", .int, "67108864", in: .either(0, or: 1_048_576...1_073_741_824),
            "Maximum size in bytes of each data directory's journal, which makes small appends to many partitions durable with one sync. 0 turns it off."
        ),
        Setting(
            "strom.memory.bytes", .long, "-1", in: .either(-1, or: 1_048_576...(.max)),
            "Maximum memory in bytes that requests and replies of all clients use together. The largest request is a quarter of it. -1 means a quarter of the machine's memory, but at least 64 MiB and no more than the largest request needs."
        ),
        Setting(
            "strom.memory.state.bytes", .long, "-1", in: .atLeast(-1),
            "Maximum memory in bytes for data that clients leave behind, such as topics, groups, offsets and transactional ids. -1 means an eighth of the machine's memory."
        ),
        Setting(
            "strom.transaction.max.partitions", .int, "20000", in: .between(1, 100_000),
            "Maximum number of partitions in one transaction."),
        Setting(
            "strom.admin.listener", .string, "",
            "Addresses of the metrics and health pages and of strom.admin.services, such as HTTP://localhost:9644, with commas between them. HTTPS encrypts them, with the certificates of ssl.keystore.location. An empty value turns them off."
        ),
        Setting(
            "strom.admin.advertised.url", .string, "",
            "URL at which clients reach this broker's HTTP API, such as https://broker-1.example.com:9644. With it, Flink and Spark read each partition from its leader."
        ),
        Setting(
            "strom.admin.services", .string, "metrics",
            "What strom.admin.listener serves: a list of metrics, registry, catalog, api and console, or all. Metrics and health are always served, and console includes api."
        ),
        Setting(
            "strom.api.read.only", .boolean, "false",
            "If true, the HTTP API and the console of this broker change nothing, and produce no records. Its registry only registers schemas."
        ),
        Setting(
            "strom.api.masked.fields", .string, "",
            "Fields of records that the HTTP API and the console of this broker hide: a list of [TOPIC:]PATH, such as pay*:value.card.number,headers.authorization. Its catalog refuses the lake tables of those topics."
        ),
        Setting(
            "strom.sso.client.id", .string, "",
            "Client ID of the console at the identity provider of OAUTHBEARER. If it is set, the console offers single sign-on by OpenID Connect."
        ),
        Setting(
            "strom.sso.client.secret", .password, nil,
            "Secret of strom.sso.client.id. A public client has none."),
        Setting(
            "strom.sso.scope", .string, "",
            "Scopes that single sign-on asks for beside openid, with spaces between them."),
        Setting(
            "strom.sso.audience", .string, "",
            "Audience that single sign-on asks for, if the identity provider needs that parameter."
        ),
        Setting(
            "strom.sso.listener", .string, "",
            "Listener whose identity provider and principals single sign-on uses. An empty value means the first one that takes signed tokens."
        ),
        Setting(
            "strom.sso.groups", .list, "",
            "Groups whose members may log in to the console with a token of the identity provider. An empty value means everybody."
        ),
        Setting(
            "strom.admin.hosts", .string, "",
            "Host names by which unauthenticated clients may call strom.admin.services. IP addresses, names without a dot and advertised names need no entry."
        ),
        Setting(
            "strom.admin.metrics.open", .boolean, "false",
            "If true, everybody who can connect reads the metrics, with the names of all topics and groups, even if Kafka's clients must authenticate."
        ),
        Setting(
            "strom.admin.kafka.metrics", .boolean, "false",
            "If true, the metrics page also has the names of the JMX exporter for Apache Kafka, for existing dashboards."
        ),
        Setting(
            "strom.published.port", .int, "0", in: .between(-1, 65535),
            "Port at which the host of this container publishes the first listener. Clients on the host connect to localhost and this port. -1 means the same port as in the container, for all listeners. 0 means that no port is published."
        ),
        Setting(
            "strom.require.data", .boolean, "false",
            "If true, the broker refuses to start when the data directory is missing or has no data."
        ),
        Setting(
            "strom.data.marker", .string, "",
            "File outside the data disks in which the broker notes its data directories. It does not start if it later finds another directory or none at such a path, as when a disk is not mounted."
        ),
        Setting(
            "strom.join", .list, "",
            "Addresses of brokers of the cluster that this node joins, as HOST:PORT. The option --join replaces them."
        ),
        Setting(
            NodeMode.maintenanceSetting, .list, "", update: .clusterWide,
            "IDs of the nodes that lead only what no other node can. strom cluster maintenance sets it for all brokers; a node's own value does not count."
        ),
        Setting(
            NodeMode.leavingSetting, .list, "", update: .clusterWide,
            "IDs of the nodes that get no new replicas and no vote. strom cluster decommission sets it for all brokers; a node's own value does not count."
        ),
        Setting(
            "strom.quorum.growth.enable", .boolean, "true", update: .clusterWide,
            "If true, the metadata quorum grows to three voters by itself, and the balancer replaces dead ones, unless controller.quorum.voters names the voters. The removal of a voter that runs sets it to false."
        ),
        Setting(
            "strom.feature.upgrade.enable", .boolean, "true",
            "If false, a single broker raises no feature level when it starts with a newer version, and a new cluster begins at the level of the previous version. That version can then still open the data."
        ),
        Setting(
            "strom.producer.id.first", .long, "0", in: .between(0, 9_000_000_000_000_000_000),
            update: .clusterWide,
            "Smallest producer ID that the cluster assigns. strom mirror finish sets it above the IDs in copied records."
        ),
        Setting(
            "strom.client.nudge", .string, "on", in: .oneOf(["on", "off"]),
            update: .clusterWide,
            "Whether the broker leads clients away from another broker that has fallen silent."
        ),
        Setting(
            "strom.log.level", .string, "info",
            in: .oneOfAnyCase([
                "trace", "debug", "info", "notice", "warn", "warning", "error", "critical", "fatal",
            ]),
            "Minimum level of log lines."),
        Setting(
            "strom.log.format", .string, "text", in: .oneOfAnyCase(["text", "json"]),
            "Format of log lines: text or json."),
        Setting(
            "leader.replication.throttled.rate", .long, "9223372036854775807", in: .atLeast(0),
            update: .clusterWide,
            "Maximum rate in bytes per second at which a leader sends records to throttled replicas."
        ),
        Setting(
            "follower.replication.throttled.rate", .long, "9223372036854775807", in: .atLeast(0),
            update: .clusterWide,
            "Maximum rate in bytes per second at which a follower fetches records for throttled replicas."
        ),
        Setting(
            "replica.alter.log.dirs.io.max.bytes.per.second", .long, "9223372036854775807",
            in: .atLeast(0), update: .clusterWide,
            "Maximum rate in bytes per second at which replicas move between data directories."
        ),
    ]
}
