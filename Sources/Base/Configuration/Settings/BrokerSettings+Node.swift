extension BrokerSettings {
    /// Who this node is, and how the metadata is kept.
    static let node: [Setting] = [
        Setting(
            "process.roles", .list, "broker,controller", in: .listOf(["broker", "controller"]),
            "Roles of this process: broker, controller or both. Only controllers vote in the metadata quorum."
        ),
        Setting(
            "node.id", .int, "1", in: .atLeast(0),
            "Id of this node. It is unique in the cluster."),
        Setting(
            "initial.broker.registration.timeout.ms", .int, "60000",
            "Time in milliseconds for which a new node tries to reach the cluster of --join before it gives up. Other waits of a start have no limit."
        ),
        Setting(
            "broker.heartbeat.interval.ms", .int, "2000",
            "Interval in milliseconds between heartbeats of a broker to the controller."
        ),
        Setting(
            "broker.session.timeout.ms", .int, "9000",
            "Time in milliseconds without a heartbeat after which the controller considers a broker dead."
        ),
        Setting(
            "strom.broker.silence.timeout.ms", .int, "1000", in: .atLeast(0),
            "Time in milliseconds without an answer after which a broker loses its leaderships and leaves the in-sync sets, where a majority of the replicas remains. With 0, silent and slow leaders stay until their session ends; that is the default if `broker.session.timeout.ms` is raised."
        ),
        Setting(
            "controller.listener.names", .list, nil, in: .nonEmptyList,
            "Names of the listeners for controllers. Without this setting, controllers use the first listener of the brokers."
        ),
        Setting(
            "sasl.mechanism.controller.protocol", .string, nil,
            "SASL mechanism for connections to controllers. The default is the first enabled mechanism whose login module has a username and a password."
        ),
        Setting(
            "controller.performance.sample.period.ms", .long, "60000", in: .atLeast(100),
            "No effect. Period of statistics about events of Kafka's controller."),
        Setting(
            "controller.performance.always.log.threshold.ms", .long, "2000", in: .atLeast(0),
            "No effect. Duration from which Kafka's controller logs an event."),
        Setting(
            "server.max.startup.time.ms", .long, "9223372036854775807", in: .atLeast(0),
            "No effect. Maximum duration of a start in milliseconds."),
        Setting(
            "controller.quorum.voters", .list, "",
            "Voters of the metadata quorum as id@host:port. Without a value, a new broker is the only voter of a new cluster."
        ),
        Setting(
            "controller.quorum.bootstrap.servers", .list, "",
            "Addresses of controllers as host:port, to find the metadata quorum."),
        Setting(
            "controller.quorum.election.timeout.ms", .int, "1000", in: .atLeast(0),
            "Time in milliseconds without a leader after which a voter starts an election."
        ),
        Setting(
            "controller.quorum.fetch.max.bytes", .int, "1048576", in: .atLeast(1),
            "No effect. Maximum size in bytes of one fetch from the metadata log."),
        Setting(
            "controller.quorum.fetch.snapshot.max.bytes", .int, "1048576", in: .atLeast(1),
            "No effect. Maximum size in bytes of one fetch from a snapshot of the metadata."),
        Setting(
            "controller.quorum.fetch.timeout.ms", .int, "2000", in: .atLeast(0),
            "Time in milliseconds without a successful fetch after which a voter starts an election. A leader resigns after one and a half times as long. Unless this is set, voters wait only 1000 ms while `strom.broker.silence.timeout.ms` is in force."
        ),
        Setting(
            "controller.quorum.election.backoff.max.ms", .int, "1000", in: .atLeast(0),
            "Maximum time in milliseconds that a voter waits after an election without a winner."
        ),
        Setting(
            "controller.quorum.append.linger.ms", .int, "25", in: .atLeast(0),
            "No effect yet. Maximum time in milliseconds that the leader of the quorum collects records before it writes them."
        ),
        Setting(
            "controller.quorum.request.timeout.ms", .int, "2000", in: .atLeast(0),
            "Timeout in milliseconds of requests within the quorum."),
        Setting(
            "controller.quorum.retry.backoff.ms", .int, "20", in: .atLeast(0),
            "Time in milliseconds between retries of a request within the quorum."),
        Setting(
            "controller.quorum.auto.join.enable", .boolean, "false",
            "If true, a controller joins the quorum as a voter without a command."),
        Setting(
            "metadata.log.max.record.bytes.between.snapshots", .long, "20971520", in: .atLeast(1),
            "Size in bytes of new metadata records after which the broker writes a snapshot."),
        Setting(
            "metadata.log.max.snapshot.interval.ms", .long, "3600000", in: .atLeast(0),
            "Maximum time in milliseconds between snapshots if there are new metadata records. 0 turns this limit off."
        ),
        Setting(
            "metadata.log.dir", .string, nil,
            "Data directory with the metadata log. The default is the first one of log.dirs."),
        Setting(
            "metadata.log.segment.bytes", .int, "1073741824", in: .atLeast(8388608),
            "Maximum size in bytes of a segment of the metadata log."),
        Setting(
            "metadata.log.segment.ms", .long, "604800000",
            "Maximum age in milliseconds of the active segment of the metadata log."),
        Setting(
            "metadata.max.retention.bytes", .long, "104857600",
            "No effect. The broker deletes old segments of the metadata log after each snapshot."),
        Setting(
            "metadata.max.retention.ms", .long, "604800000",
            "No effect. The broker deletes old segments of the metadata log after each snapshot."),
        Setting(
            "metadata.max.idle.interval.ms", .int, "500", in: .atLeast(0),
            "No effect yet. Interval in milliseconds at which an idle leader of the quorum writes empty records."
        ),
        Setting(
            "internal.metadata.log.segment.bytes", .int, nil,
            "No effect. Size in bytes of metadata segments in Kafka's own tests."),
        Setting(
            "internal.metadata.max.batch.size.in.bytes", .int, "8388608",
            "No effect. Maximum size in bytes of a batch of metadata records."),
        Setting(
            "internal.metadata.max.fetch.size.in.bytes", .int, "8388608",
            "No effect. Maximum size in bytes of a fetch from the metadata log."),
        Setting(
            "internal.metadata.delete.delay.millis", .long, "60000",
            "No effect. Time in milliseconds before Kafka deletes files of the metadata log."),
    ]
}
