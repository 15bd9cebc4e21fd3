extension TopicSettings {
    /// The setting that makes a topic a table; the names of the others begin with it.
    package static let lakeName = "strom.lake"

    /// The setting that divides the files of a lake table.
    package static let partitioningName: String = "strom.lake.partition.by"

    private static let columnModes = [
        "auto", "bytes", "string", "json", "variant", "schema", "latest",
    ]

    static let lake: [Setting] = [
        Setting(
            lakeName, .list, "", in: .listOf(["iceberg", "delta", "hudi", "paimon"]),
            update: .clusterWide,
            "Formats in which the topic is also kept as a table. Iceberg is written with each of them. An empty list means no table."
        ),
        Setting(
            "strom.lake.value", .string, "auto", in: .oneOf(columnModes), update: .clusterWide,
            "How values become columns. auto decodes those with a schema of the topic's subject, and keeps others as bytes."
        ),
        Setting(
            "strom.lake.key", .string, "auto", in: .oneOf(columnModes), update: .clusterWide,
            "How keys become the column __key_decoded, as in strom.lake.value."),
        Setting(
            "strom.lake.mode", .string, "auto", in: .oneOf(["auto", "append", "upsert"]),
            update: .clusterWide,
            "append gives the lake table a row for each record, and upsert one for each partition and key. auto means upsert for a compacted topic, and with strom.lake.unwrap. It is fixed when the table is made."
        ),
        Setting(
            "strom.lake.history", .list, "", in: .listOf(["changelog", "binlog"]),
            update: .clusterWide,
            "Tables with the changes of an upsert table: TOPIC__changelog and TOPIC__binlog. It is fixed when the table is made."
        ),
        Setting(
            "strom.lake.unwrap", .string, "none", in: .oneOf(["none", "debezium"]),
            update: .clusterWide, from: 4,
            "debezium makes an upsert table with the columns of the source table, from Debezium's change events. It is fixed when the table is made."
        ),
        Setting(
            "strom.lake.unwrap.placeholder", .string, "", update: .clusterWide, from: 4,
            "The unavailable.value.placeholder of the topic's connector, which Debezium sends for a large value that has not changed. An empty value means Debezium's default."
        ),
        Setting(
            "strom.lake.numeric.scale", .int, "-1", in: .between(-1, 38), update: .clusterWide,
            from: 4,
            "Digits after the point for decimals whose schema has no scale, such as PostgreSQL's plain numeric. They become decimals of 38 digits. -1 makes them text."
        ),
        Setting(
            "strom.lake.vectors", .list, "", in: .columnLengths, update: .clusterWide, from: 4,
            "Columns whose lists of floats have a fixed length, such as embedding:384. The copy to Lance makes them vector columns."
        ),
        Setting(
            "strom.lake.mapping", .string, "auto", in: .oneOf(["auto", "1", "2"]),
            update: .clusterWide, from: 4,
            "Version of the rules by which fields become columns. It is fixed when the table is made. A new table gets 2, and 1 is refused for it."
        ),
        Setting(
            "strom.lake.delete.lag.ms", .long, "604800000", in: .atLeast(0), update: .clusterWide,
            "Time in milliseconds after which a file of an upsert table is written again without its deleted and replaced rows."
        ),
        Setting(
            partitioningName, .string, "day(__timestamp)", in: .partitionTerms,
            update: .clusterWide,
            "Columns by which the lake table's files are divided, so that queries can skip them. For an upsert table the default is none."
        ),
        Setting(
            "strom.lake.commit.interval.ms", .long, "60000", in: .atLeast(100),
            update: .clusterWide,
            "Time in milliseconds between two commits of new records to the table."),
        Setting(
            "strom.lake.retention.ms", .long, "-1", in: .atLeast(-1), update: .clusterWide,
            "Time in milliseconds after which a row leaves the lake table, counted from its timestamp. -1 means never."
        ),
        Setting(
            "strom.lake.snapshot.retention.ms", .long, "21600000", in: .atLeast(0),
            update: .clusterWide,
            "Time in milliseconds for which earlier snapshots of the lake table can be read. At most 1,000 are kept. In an external catalog, the table's own policy comes first."
        ),
        Setting(
            "strom.lake.maintenance", .boolean, "true", update: .clusterWide,
            "If true, the broker merges small files of the lake table, and deletes old snapshots and files."
        ),
        Setting(
            "strom.lake.maintenance.merge", .boolean, "true", update: .clusterWide, from: 4,
            "If false, the broker merges no small files of the table. It still rewrites files to remove rows or to fill in defaults."
        ),
        Setting(
            "strom.lake.maintenance.expiry", .boolean, "true", update: .clusterWide, from: 4,
            "If false, the broker lets no snapshot of the lake table expire, so the files of removed rows stay in the store."
        ),
    ]

}

extension BrokerSettings {
    static let lake: [Setting] = [
        Setting(
            "strom.lake.store", .string, "",
            "Where the lake tables of topics with strom.lake lie: s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or file:///FOLDER, with the endpoint and keys of strom.tier.*. An empty value means lake/ in strom.tier, or else in the data directory."
        ),
        Setting(
            "strom.lake.reader.role", .string, "",
            "Role with which the catalog gets keys for the readers of a lake table in a bucket: the ARN of a role that the broker may assume, or for gs:// roles/storage.objectViewer. An empty value means that readers need their own keys."
        ),
        Setting(
            "strom.lake.reader.endpoint", .string, "",
            "Address of the bucket's server that readers get with their keys. An empty value means the one that the broker uses."
        ),
        Setting(
            "strom.lake.reader.sts.endpoint", .string, "",
            "Address of the service that gives these keys. An empty value means AWS_ENDPOINT_URL_STS, or else the server of the bucket if that is not Amazon's or Google's, or else their token service."
        ),
        Setting(
            "strom.lake.reader.keys.outlast.token", .boolean, "true",
            "If false, the keys that a reader gets with the token of an identity provider end with that token. Keys for a bucket of S3 still last 15 minutes, and those for gs:// an hour."
        ),
        Setting(
            "strom.lake.threads", .int, "1", in: .between(1, 64),
            "Number of threads that write tables. They run at a low priority."),
        Setting(
            "strom.lake.catalog", .string, "",
            "URL of an external Iceberg REST catalog that takes the commits of new tables, such as https://HOST/api/catalog. The locations that it gives them must lie in strom.lake.store. An empty value means that only the catalog of the brokers has them."
        ),
        Setting(
            "strom.lake.catalog.warehouse", .string, "",
            "Warehouse to ask strom.lake.catalog for."),
        Setting(
            "strom.lake.catalog.namespace", .string, "strom",
            "Namespace of the lake tables in strom.lake.catalog, with dots between its levels. It is created if it is missing."
        ),
        Setting(
            "strom.lake.catalog.credential", .password, nil,
            "ID:SECRET, which is traded for the tokens of strom.lake.catalog."),
        Setting(
            "strom.lake.catalog.token.url", .string, "",
            "URL at which an identity provider takes strom.lake.catalog.credential, or file:///PATH of a JWT that another program renews. An empty value means v1/oauth/tokens of the catalog."
        ),
        Setting(
            "strom.lake.catalog.audience", .string, "",
            "Audience of the tokens for strom.lake.catalog.credential."),
        Setting(
            "strom.lake.catalog.headers", .password, nil,
            "Headers for each request to strom.lake.catalog, as NAME=VALUE,NAME=VALUE with the escapes of a URL."
        ),
        Setting(
            "strom.lake.catalog.ca.location", .string, "",
            "PEM file with the authorities that are trusted for strom.lake.catalog and its identity provider. An empty value means those of the system."
        ),
        Setting(
            "strom.lake.catalog.scope", .string, "catalog",
            "Scope of the tokens for strom.lake.catalog.credential."),
        Setting(
            "strom.lake.catalog.token", .password, nil,
            "Bearer token for strom.lake.catalog, in the place of strom.lake.catalog.credential."),
        Setting(
            "strom.lake.catalog.sigv4", .string, "",
            "SERVICE:REGION, such as glue:eu-central-1, for which requests to strom.lake.catalog are signed with the keys of strom.lake.store."
        ),
    ]
}
