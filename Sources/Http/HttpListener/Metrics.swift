package import Telemetry

/// The metrics of a broker: the one table of them, to which each service adds its rows.
///
/// The page that Prometheus reads and docs/reference/metrics.md come from it.
package enum Metrics {
    static let info = Metric(
        "strom_info", .gauge, by: "version", "node", "cluster",
        help: "Always 1. The labels identify the broker.")
    static let requests = Metric("strom_requests_total", .counter, by: "api", help: "Requests.")
    static let requestBytes = Metric(
        "strom_request_bytes_total", .counter, by: "api", help: "Bytes of the requests.")
    static let replyBytes = Metric(
        "strom_reply_bytes_total", .counter, by: "api", help: "Bytes of the replies.")
    static let requestSeconds = Metric(
        "strom_request_seconds", .histogram, by: "api", "stage",
        help:
            "Time that requests take. Stage serve: until a request is answered or has to wait. Stage wait: how "
            + "long it then waits, for the disk, for records or for a group.")
    static let errors = Metric(
        "strom_request_errors_total", .counter, by: "api", "error",
        help: "Errors in replies, by error code. A reply may have one for each partition.")
    static let throttled = Metric(
        "strom_throttled_requests_total", .counter, by: "api",
        help: "Requests after which the client had to pause because of a quota.")
    static let throttleSeconds = Metric(
        "strom_throttle_seconds_total", .counter, by: "api", help: "Length of these pauses.")
    static let clientRequests = Metric(
        "strom_client_requests_total", .counter, by: "client", "address",
        help:
            "Requests of the 20 clients that have kept the event loops busiest in the last minutes, by client id "
            + "and IP address.")
    static let clientRequestBytes = Metric(
        "strom_client_request_bytes_total", .counter, by: "client", "address",
        help: "Bytes of their requests.")
    static let clientReplyBytes = Metric(
        "strom_client_reply_bytes_total", .counter, by: "client", "address",
        help: "Bytes of the replies to them.")
    static let clientSeconds = Metric(
        "strom_client_seconds_total", .counter, by: "client", "address",
        help: "Time that the event loops spent on their requests.")
    static let clientThrottleSeconds = Metric(
        "strom_client_throttle_seconds_total", .counter, by: "client", "address",
        help: "Length of the pauses that they had to make because of quotas.")
    static let connections = Metric(
        "strom_connections", .gauge, by: "listener", "software", "version",
        help: "Open connections, by the client's name and version of its library.")
    static let connectionsOpened = Metric(
        "strom_connections_opened_total", .counter, help: "Connections accepted.")
    static let connectionsClosed: Metric = Metric(
        "strom_connections_closed_total", .counter, by: "reason",
        help: "Connections that the broker has closed or refused. Its log names the clients.")
    static let nudges: Metric = Metric(
        "strom_client_nudges_total", .counter, by: "kind",
        help:
            "Responses that were to lead a client away from a silent broker: `hint` or `refusal`."
    )
    static let memory = Metric(
        "strom_memory_bytes", .gauge, by: "account",
        help: "Memory that the broker uses for its clients, by purpose.")
    static let memoryCeiling = Metric(
        "strom_memory_ceiling_bytes", .gauge,
        help:
            "Upper limit of that memory: strom.memory.bytes. Groups, transactions, metadata and shares have limits of "
            + "their own.")
    static let memoryStateCeiling = Metric(
        "strom_memory_state_ceiling_bytes", .gauge, by: "account",
        help:
            "Upper limit for groups, transactions, metadata and shares: each has a part of strom.memory.state.bytes. "
            + "New ones are refused when four fifths are used.")
    static let memoryInFlight = Metric(
        "strom_memory_in_flight_bytes", .gauge,
        help: "The part of strom_memory_bytes that requests and replies in flight use.")
    static let memoryLimit = Metric(
        "strom_memory_in_flight_limit_bytes", .gauge,
        help: "Upper limit of that part. When it is reached, the broker stops reading from sockets."
    )
    static let residentMemory = Metric(
        "process_resident_memory_bytes", .gauge, help: "Resident memory of the process.")
    static let processorSeconds = Metric(
        "process_cpu_seconds_total", .counter, help: "CPU time of the process.")
    static let startTime = Metric(
        "process_start_time_seconds", .gauge,
        help: "Time at which the broker started, in seconds since 1970.")
    static let openFiles = Metric(
        "process_open_fds", .gauge, help: "Open files and connections of the process.")
    static let maxOpenFiles = Metric(
        "process_max_fds", .gauge, help: "Upper limit of open files and connections.")
    static let syncSeconds = Metric(
        "strom_fdatasync_seconds", .histogram, help: "Time that each fdatasync of a log takes.")
    static let journalSyncs = Metric(
        "strom_journal_syncs_total", .counter,
        help: "Syncs of the journals, each in the place of the syncs of several logs.")
    static let journalBytes = Metric(
        "strom_journal_bytes_total", .counter, help: "Bytes written to the journals.")
    static let diskTotal = Metric(
        "strom_disk_bytes", .gauge,
        help: "Size of the file system of the data directory; of several the one with the least "
            + "free space.")
    static let diskAvailable = Metric(
        "strom_disk_available_bytes", .gauge, help: "Free space on it.")
    static let diskFault = Metric(
        "strom_disk_trouble", .gauge, by: "directory", "trouble",
        help: "1 while a data directory is `full`, is `hanging` or has `failed`; otherwise 0.")
    static let diskCordoned: Metric = Metric(
        "strom_disk_cordoned", .gauge, by: "directory",
        help:
            "1 while `cordoned.log.dirs` keeps new partitions out of a data directory; otherwise 0."
    )
    static let quorumLeader = Metric(
        "strom_quorum_leader", .gauge,
        help: "Node that leads the metadata quorum, as this node knows it; -1 for none.")
    static let quorumEpoch = Metric("strom_quorum_epoch", .gauge, help: "Epoch of that leader.")
    static let quorumElections = Metric(
        "strom_quorum_elections_total", .counter,
        help: "Leaders of the quorum that this node has seen since it started.")
    static let quorumVoters = Metric(
        "strom_quorum_voters", .gauge, help: "Nodes that vote in the quorum.")
    static let quorumLag = Metric(
        "strom_quorum_lag_records", .gauge,
        help:
            "Committed metadata records that this node lacks. There is no value while it knows no leader."
    )
    static let quorumSilentVoters: Metric = Metric(
        "strom_quorum_voters_silent", .gauge,
        help:
            "Voters that have not asked for metadata in the last three seconds. Only the leader reports it."
    )
    static let quorumVoteLost: Metric = Metric(
        "strom_quorum_vote_lost", .gauge,
        help:
            "1 while the vote of this node belongs to a data directory that it no longer has; otherwise 0."
    )
    static let unreachableBrokers: Metric = Metric(
        "strom_brokers_unreachable", .gauge,
        help: "Brokers that are not fenced, and from which this broker fails to copy partitions.")
    static let fencedBrokers = Metric(
        "strom_brokers_fenced", .gauge,
        help: "Registered brokers that clients cannot use: most are down.")
    static let heldOutBrokers: Metric = Metric(
        "strom_broker_held_out", .gauge, by: "broker", "reason",
        help:
            "1 for a broker that the controller or this leader holds out, because it is `silent` or `slow`."
    )
    static let topics = Metric("strom_topics", .gauge, help: "Topics in the cluster.")
    static let offlinePartitions = Metric(
        "strom_partitions_offline", .gauge, help: "Partitions in the cluster without a leader.")
    static let underReplicatedPartitions = Metric(
        "strom_partitions_under_replicated", .gauge,
        help: "Partitions that this broker leads, with replicas that are not in sync.")
    static let underMinInSyncPartitions = Metric(
        "strom_partitions_under_min_isr", .gauge,
        help:
            "Partitions that this broker leads, with fewer replicas in sync than min.insync.replicas."
    )
    static let inSyncShrinks = Metric(
        "strom_isr_shrinks_total", .counter,
        help: "Times that a partition which this broker leads lost replicas in sync.")
    static let inSyncExpansions = Metric(
        "strom_isr_expansions_total", .counter,
        help: "Times that a partition which this broker leads gained replicas in sync.")
    static let followerLag = Metric(
        "strom_follower_lag_records", .gauge, by: "follower",
        help:
            "Records that another broker lacks of the partitions which it has fetched from this one."
    )
    static let repairedBatches = Metric(
        "strom_batches_mended_total", .counter,
        help: "Damaged batches that were replaced by the copies of other brokers.")
    static let certificateExpiry: Metric = Metric(
        "strom_certificate_expiry_timestamp_seconds", .gauge, by: "listener",
        help: "When the listener's certificate expires, or that of its authority if it is earlier.")
    static let alerts: Metric = Metric(
        "strom_alerts", .gauge, by: "kind",
        help: "Problems that this node reports to `strom cluster status`.")
    static let replicas = Metric(
        "strom_replicas", .gauge, help: "Partition replicas on this broker.")
    static let offlineReplicas = Metric(
        "strom_replicas_offline", .gauge, help: "Replicas whose log is out of service.")
    static let logBytes = Metric(
        "strom_log_bytes", .gauge, by: "topic", "partition", help: "Size of the log.")
    static let logStart = Metric(
        "strom_log_start_offset", .gauge, by: "topic", "partition",
        help: "First offset that still exists.")
    static let logEnd = Metric(
        "strom_log_end_offset", .gauge, by: "topic", "partition",
        help: "Offset after the last record.")
    static let highWatermark = Metric(
        "strom_log_high_watermark", .gauge, by: "topic", "partition",
        help: "Offset after the last record that consumers can read.")
    static let preparedTransactions: Metric = Metric(
        "strom_transactions_prepared", .gauge,
        help:
            "Prepared transactions that this broker coordinates. They wait for their commit, and have no timeout."
    )
    static let oldestPreparedSeconds: Metric = Metric(
        "strom_transaction_oldest_prepared_seconds", .gauge,
        help: "Time for which the oldest of them has been prepared; 0 if there is none.")
    static let groups = Metric(
        "strom_groups", .gauge, by: "type", "state", help: "Groups that this broker coordinates.")
    static let groupRebalances: Metric = Metric(
        "strom_group_rebalances_total", .counter, by: "group", "cause",
        help: "Rebalances that the group has begun since this broker coordinates it.")
    static let groupLagRecords = Metric(
        "strom_group_lag_records", .gauge, by: "group", "topic", "partition",
        help:
            "Records that the group can read and has not committed. Records that were deleted do not count. "
            + "For a share group: records from its start offset on that are not finished."
    )
    static let groupLagSeconds = Metric(
        "strom_group_lag_seconds", .gauge, by: "group", "topic", "partition",
        help:
            "Age of the first of these records, by its timestamp, if it is known; 0 if there is none."
    )
    static let groupUnread = Metric(
        "strom_group_unread_records", .gauge, by: "group", "topic", "partition",
        help:
            "Records that the group has yet to read, without transaction markers. Of a large backlog it is an upper bound."
    )
    static let groupDeletedUnread = Metric(
        "strom_group_deleted_unread_records", .gauge, by: "group", "topic", "partition",
        help:
            "Offsets that were deleted before the group had committed them, also those of transaction markers. There is no series for 0."
    )
    static let groupBeyondEnd = Metric(
        "strom_group_beyond_end_records", .gauge, by: "group", "topic", "partition",
        help:
            "How far the committed offset lies after the end of the partition. There is no series for 0."
    )
    static let groupUncommitted = Metric(
        "strom_group_uncommitted_records", .gauge, by: "group", "topic", "partition",
        help:
            "Records of a partition for which the group has no offset. Only such partitions have a series."
    )
    static let groupUnreadSeconds = Metric(
        "strom_group_unread_seconds", .gauge, by: "group", "topic", "partition",
        help:
            "Age of the first unread record, unless a classic topic has it only in the object store; 0 if there is none."
    )
    static let groupUnmeasured = Metric(
        "strom_group_unmeasured_partitions", .gauge,
        help:
            "Partitions of groups whose unread records are not known, because the leader has not told them."
    )

    /// All rows with those of the services, in the order of the page.
    package static func all(with services: [Metric]) -> [Metric] {
        [
            info, requests, requestBytes, replyBytes, requestSeconds, errors, throttled,
            throttleSeconds,
            clientRequests, clientRequestBytes, clientReplyBytes, clientSeconds,
            clientThrottleSeconds,
            connections, connectionsOpened, connectionsClosed, nudges,
            memory, memoryCeiling, memoryStateCeiling, memoryInFlight, memoryLimit, residentMemory,
            processorSeconds, startTime, openFiles, maxOpenFiles, syncSeconds, journalSyncs,
            journalBytes, diskFault, diskCordoned, diskTotal,
            diskAvailable, quorumLeader, quorumEpoch, quorumElections, quorumVoters, quorumLag,
            quorumSilentVoters, quorumVoteLost, unreachableBrokers,
            fencedBrokers, heldOutBrokers, topics, offlinePartitions, underReplicatedPartitions,
            underMinInSyncPartitions, inSyncShrinks, inSyncExpansions, followerLag, repairedBatches,
            certificateExpiry, alerts,
            replicas, offlineReplicas,
            logBytes, logStart, logEnd, highWatermark,
        ] + services + [
            preparedTransactions, oldestPreparedSeconds,
            groups, groupRebalances, groupLagRecords, groupLagSeconds, groupUnread,
            groupDeletedUnread,
            groupBeyondEnd, groupUncommitted, groupUnreadSeconds, groupUnmeasured,
        ]
    }

    /// docs/reference/metrics.md: the rows as a page.
    package static func documentation(with services: [Metric]) -> String {
        """
        # Metrics and health

        A broker serves metrics over HTTP if `strom.admin.listener` is set; by default it is not:

        ```
        strom serve --override strom.admin.listener=HTTP://localhost:9644
        ```

        | path | reply |
        |---|---|
        | `/metrics` | the metrics below, in the text format of Prometheus |
        | `/healthz` | 200 while the event loops respond, otherwise 503, which means that the broker should be restarted |
        | `/readyz` | 200 while clients can use the broker, otherwise 503 with the reason |
        | `/insyncz` | 200 while the broker is ready and all its replicas are in sync, otherwise 503; wait for 200 before you restart the next broker |
        | `/caughtupz` | like `/insyncz`, but one faulty broker does not make it fail on the others; use it as the [readiness probe](http.md#probes) for Kubernetes |

        The listener needs the library libmicrohttpd (Debian: `libmicrohttpd12`). `HTTPS://` encrypts it.
        The metrics need [credentials](../how-to/security.md#metrics) if Kafka's clients do. The listener can also serve [the registry](http.md).

        The broker counts requests only if this listener is set. Histograms have two buckets for each power of two, from
        a microsecond to half a minute. Clients can send any names, so the labels that come from them are limited.
        Each event loop tracks 100 kinds of client software, and counts further ones as `other`. It also tracks 1,000
        client ids of at most 128 bytes. If it has dropped a client id, that client's counters start again at 0.

        This page is generated from `Sources/Http/HttpListener/Metrics.swift` (`make docs`).

        | metric | kind | labels | meaning |
        |---|---|---|---|

        """
            + all(with: services).map { metric in
                let labels = metric.labels.map { "`\($0)`" }.joined(separator: ", ")
                return
                    "| `\(metric.name)` | \(metric.kind.rawValue) | \(labels) | \(metric.help) |\n"
            }.joined()
                + """

                ## Kafka's names

                With `strom.admin.kafka.metrics=true` `/metrics` also has metrics under the names that Prometheus' JMX
                exporter gives them with `kafka-2_0_0.yml`, so that existing dashboards work.

                | metric | labels | meaning |
                |---|---|---|
                \(KafkaMetrics.rows)
                ## Memory accounts

                These are the values of the label `account`, from `Sources/Base/Telemetry/MemoryAccount.swift`. They are
                accurate to a few KiB. [The memory ledger](../internals/memory-ledger.md) lists their limits, and the
                accounts that services add: `tiering`, `mirror`, `registry`, `lake`, `balance`, `otlp` and `http`.

                | account | in flight | use |
                |---|---|---|

                """
            + MemoryAccount.allCases.map { account in
                "| `\(account)` | \(account.isInFlight ? "yes" : "") | \(account.summary) |\n"
            }.joined()
    }
}
