/// The settings of a broker: the one table of them.
///
/// Names, types, defaults and ranges are Kafka 4.4's; what begins with `strom.` is only ours. The
/// defaults of `log.dir` and `listeners` differ: data lies in `strom-data` under the directory in
/// which the broker was started, and only this machine can connect. `transaction.two.phase.commit.enable`
/// is true, because Flink's sink needs it. A range is narrower where Kafka takes
/// values with which its own topics could not be made.
package enum BrokerSettings {
    /// All rows, section by section.
    package static let all: [Setting] = sections.flatMap(\.rows)

    /// The rows under the headings that the documentation gives them.
    package static let sections: [(title: String, rows: [Setting])] = [
        ("Strom's own, and throttles", own),
        ("Node and metadata", node),
        ("Listeners and sockets", sockets),
        ("Server", server),
        ("Logs", logs),
        ("Rules for new topics", topicPolicy),
        ("Replication", replication),
        ("Balancing", balance),
        ("Groups and offsets", groups + assignmentIntervals),
        ("Share groups", shareGroups),
        ("Transactions and producers", transactions),
        ("Quotas and metrics", quotas),
        ("OpenTelemetry", otlp),
        ("Security", security),
        ("Tiered storage", tier + tiering),
        ("Diskless topics", diskless),
        ("Tables", lake),
    ]

    /// The row of that name; `listener.name.<listener>.<key>` and
    /// `listener.name.<listener>.<mechanism>.<key>` find the row of the key.
    package static func row(_ name: String) -> Setting? {
        if let found = index[name] { return all[found] }
        guard let rest = afterListenerPrefix(name) else { return nil }
        if let found = index[rest] { return all[found] }
        guard let dot = rest.firstIndex(of: ".") else { return nil }
        return index[String(rest[rest.index(after: dot)...])].map { all[$0] }
    }

    /// What follows `listener.name.<listener>.` in a name; nil where it does not begin so.
    static func afterListenerPrefix(_ name: String) -> String? {
        let prefix = "listener.name."
        guard name.hasPrefix(prefix) else { return nil }
        let rest = name.dropFirst(prefix.count)
        guard let dot = rest.firstIndex(of: ".") else { return nil }
        return String(rest[rest.index(after: dot)...])
    }

    /// The maximum number of partitions of a new internal topic.
    ///
    /// The records of the topic, its configs and its partitions must fit into one batch of the metadata log.
    static let maxPartitionsAtOnce: Int64 = 9_996

    /// What Kafka's own quickstart file says where it differs from the defaults.
    ///
    /// It holds where no file is given. The numbers of replicas in that file are left out, since the brokers'
    /// own topics have fewer replicas anyway while there are fewer brokers.
    package static let quickstart: [String: String] = [
        "group.initial.rebalance.delay.ms": "0"
    ]

    /// The settings that Kafka describes only if they are set: the throttles, and those that it calls internal.
    package static let unlisted: Set<String> = [
        "leader.replication.throttled.rate", "follower.replication.throttled.rate",
        "replica.alter.log.dirs.io.max.bytes.per.second", "controller.performance.sample.period.ms",
        "controller.performance.always.log.threshold.ms", "server.max.startup.time.ms",
        "internal.metadata.log.segment.bytes", "internal.metadata.max.batch.size.in.bytes",
        "internal.metadata.max.fetch.size.in.bytes", "internal.metadata.delete.delay.millis",
        "unstable.api.versions.enable", "unstable.feature.versions.enable",
        "log.initial.task.delay.ms", "unclean.leader.election.interval.ms",
        "group.consumer.regex.refresh.interval.ms", "group.share.initialize.retry.interval.ms",
        "group.share.enable", "group.share.persister.class.name",
        "share.coordinator.state.topic.prune.interval.ms",
        "share.coordinator.cold.partition.snapshot.interval.ms",
        "producer.id.expiration.check.interval.ms", "remote.log.manager.task.retry.backoff.ms",
        "remote.log.manager.task.retry.backoff.max.ms", "remote.log.manager.task.retry.jitter",
    ]

    private static let index = {
        var index = [String: Int](minimumCapacity: all.count)
        for place in all.indices { index[all[place].name] = place }
        return index
    }()
}
