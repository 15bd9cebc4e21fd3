extension BrokerSettings {
    /// Where tiered storage keeps its objects.
    ///
    /// The settings for it have Kafka's names.
    static let tier: [Setting] = [
        Setting(
            "strom.tier", .string, "",
            "Object store for the old segments of topics with remote.storage.enable=true: s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or file:///FOLDER. An empty value turns tiered storage off."
        ),
        Setting(
            "strom.tier.endpoint", .string, "",
            "Address of a server that speaks the protocol of S3, such as https://storage.googleapis.com or http://localhost:9000. An empty value means AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL or the profile, and otherwise Amazon S3. For gs:// it means Google Cloud Storage."
        ),
        Setting(
            "strom.tier.region", .string, "",
            "Region of the bucket. An empty value means AWS_REGION, AWS_DEFAULT_REGION or the profile, and otherwise us-east-1."
        ),
        Setting(
            "strom.tier.path.style", .string, "auto", in: .oneOf(["auto", "true", "false"]),
            "If true, the bucket is part of the path of a URL. If false, it is part of the host name. auto means false for Amazon S3 and true for other servers."
        ),
        Setting(
            "strom.tier.ca.location", .string, "",
            "PEM file with the certificates that the broker trusts when it connects to the object store. An empty value means AWS_CA_BUNDLE or the profile, and otherwise the system's certificates."
        ),
        Setting(
            "strom.tier.access.key", .string, "",
            "Access key of S3. Without it, the broker uses the first of these: the variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a web identity token (AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN), a profile, the role of its container. For gs:// it is an HMAC key."
        ),
        Setting(
            "strom.tier.secret.key", .password, nil,
            "Secret key that belongs to strom.tier.access.key."),
        Setting(
            "strom.tier.session.token", .password, nil,
            "Session token, if strom.tier.access.key is a temporary key."),
        Setting(
            "strom.tier.profile", .string, "",
            "Profile in ~/.aws/credentials and ~/.aws/config. An empty value means AWS_PROFILE, and otherwise default."
        ),
        Setting(
            "strom.tier.metadata.endpoint", .string, "",
            "Address of the metadata service of this machine, such as http://169.254.169.254. The broker gets the keys of the machine's role there, or for gs:// the tokens of its service account. It asks no such service if the value is empty, unless GCE_METADATA_HOST names one for gs://."
        ),
        Setting(
            "strom.tier.credentials.location", .string, "",
            "JSON file for gs:// with the key of a service account, or with the settings of workload identity federation. An empty value means GOOGLE_APPLICATION_CREDENTIALS."
        ),
        Setting(
            "strom.tier.encryption", .string, "auto",
            in: .oneOf(["auto", "sse-s3", "sse-kms", "dsse-kms"]),
            "How the object store encrypts new objects. auto means sse-kms if strom.tier.kms.key is set, and otherwise the default of the bucket."
        ),
        Setting(
            "strom.tier.kms.key", .string, "",
            "Key with which the object store encrypts new objects: the id, alias or ARN of a key in AWS KMS, or for gs:// the resource name of a key in Cloud KMS."
        ),
        Setting(
            "strom.tier.busy.fetch.bytes.per.second", .long, "0", in: .atLeast(0),
            update: .clusterWide,
            "Rate at which the broker reads from the object store while producers write to it, on top of twice their rate. 0 is 10 MB/s for each processor. With more, old records are read sooner, and producers wait longer."
        ),
        Setting(
            "strom.tier.catalog.interval.ms", .long, "60000", in: .atLeast(100),
            "Interval at which the broker writes changed topics, settings and group offsets to the object store, for `strom cluster restore`."
        ),
        Setting(
            "strom.tier.delete.delay.ms", .long, "86400000", in: .between(60_000, 86_400_000),
            "Time after its upload for which the object store keeps a segment that has expired, or whose topic was deleted. Segments of compacted topics always stay for a day. The controller's value counts."
        ),
        Setting(
            "strom.tier.inherited.clusters", .list, "",
            "The clusters from which this one was restored, as `strom cluster restore` names them. The controller deletes those of their objects that no other cluster in the store uses. A cluster that was not restored deletes none. Name a cluster only if it will never run or be restored again."
        ),
    ]
}
