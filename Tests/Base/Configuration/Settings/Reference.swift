import Configuration

/// Renders docs/reference/configuration.md from the tables of settings.
enum Reference {
    /// The whole document.
    static func render() -> String {
        var text = opening
        text += "\n## Topics\n\n\(topicOpening)\n"
        text += table(TopicSettings.all, last: "broker's setting") { setting in
            setting.synonyms.map { "`\($0.name)`" }.joined(separator: ", ")
        }
        text += "\n## Groups\n\n\(groupOpening)\n"
        text += table(GroupSettings.all, last: "broker's setting") { setting in
            setting.synonyms.map { "`\($0.name)`" }.joined(separator: ", ")
        }
        text += "\n## Client metrics\n\n\(clientMetricsOpening)\n"
        text += table(ClientMetricsSettings.all, last: "changes") { $0.update.word }
        text += "\n## Broker\n\n\(brokerOpening)\n"
        for section in BrokerSettings.sections {
            text += "\n### \(section.title)\n\n"
            text += table(section.rows, last: "changes") { $0.update.word }
        }
        return text
    }

    private static let opening = """
        # Configuration

        This page is generated from the tables in `Sources/Base/Configuration`. A test compares them.

        Settings have Kafka's names and meanings. Names that begin with `strom.` exist only in Strom. The
        broker uses the first of these that has a value:

        1. Flags of `strom serve`: `--override key=value`, and flags such as `--data-dir` and `--port`.
        2. Environment variables. `KAFKA_LOG_RETENTION_HOURS`, `KAFKA_CFG_LOG_RETENTION_HOURS` and
           `STROM_LOG_RETENTION_HOURS` set `log.retention.hours`: `_` stands for a dot, `__` for an
           underscore and `___` for a dash. `STROM_DURABILITY` sets `strom.durability`, and `STROM_DATA_DIR`
           sets `log.dirs`. An empty variable counts as not set, except for
           `ssl.endpoint.identification.algorithm` and `strom.admin.users`.
        3. The properties file of `--config`, in UTF-8, UTF-16 or Latin-1.
        4. `--default key=value`.
        5. Without a properties file, the values of Kafka's quickstart file:
           \(quickstartInWords).
        6. The default in the tables.

        Three variables are special:

        - `CLUSTER_ID` sets the id of a new cluster. The broker does not start with the data of another
          cluster. `KAFKA_CLUSTER_ID` and `KAFKA_KRAFT_CLUSTER_ID` do the same. Without it, nodes that
          start a cluster with the same `controller.quorum.voters` find the same id.
        - `KAFKA_ADVERTISED_LISTENERS` also sets `listeners` if nothing else does: the broker listens on the
          advertised ports of all interfaces. With one advertised listener it also listens on port 9092 if
          that is free.
        - `STROM_PUBLISHED_PORT` is for containers: see [containers](../how-to/containers.md#clients).

        A value can refer to a file or to an environment variable, so that the file has no
        [secrets](../how-to/security.md#keep-passwords-out-of-settings-files) in it.

        The broker warns about unknown names and ignores them. It does not start with a value that is not
        allowed; the error names the file and line, the variable or the flag. If a meaning begins with "No
        effect", Strom accepts the setting so that Kafka's files work, and ignores the value. "No effect yet"
        means that Strom does not have the feature yet. A setting that should protect something and would
        have no effect [stops the start](security.md#settings-that-would-have-no-effect).

        """

    private static let quickstartInWords = BrokerSettings.quickstart
        .sorted { $0.key < $1.key }
        .map { "`\($0.key)=\($0.value)`" }
        .joined(separator: ",\n   ")

    private static let topicOpening = """
        Set these for a topic with `strom topic create --config` or `strom config set --topic`. If a topic
        has no value, it uses the first broker setting in the last column that has one.

        """

    private static let groupOpening = """
        Set these for a group with `strom config set --group`. If a group has no value, it uses the broker
        setting in the last column. The broker's minimum and maximum settings limit the values.

        """

    private static let clientMetricsOpening = """
        Set these for a subscription to client metrics (KIP-714) with `strom config set --client-metrics`.

        """

    private static let brokerOpening = """
        The column *changes* says how a value can change. `restart` means with a restart only. `broker` means
        for one broker while it runs, and `cluster` also for all brokers, with `strom config set --broker`.
        `listener.name.<listener>.<key>` sets a key of TLS or SASL for one listener.

        """

    private static func table(
        _ rows: [Setting], last title: String, last: (Setting) -> String
    ) -> String {
        var text = "| key | type | default | allowed | \(title) | meaning |\n"
        text += "|---|---|---|---|---|---|\n"
        for row in rows {
            let cells = [
                "`\(row.name)`", row.kind.word, row.fallbackInWords, row.allowedInDocs, last(row),
                row.summary,
            ]
            text += "| \(cells.joined(separator: " | ")) |\n"
        }
        return text
    }
}

extension Setting {
    fileprivate var fallbackInWords: String {
        switch fallback {
        case nil: "none"
        case "": "empty"
        case String(Int64.max): "2^63−1"
        case String(Int32.max): "2^31−1"
        case let text?: "`\(text)`"
        }
    }

    fileprivate var allowedInDocs: String {
        if case .anything = allowed { "" } else { allowedInWords }
    }
}

extension Setting.Kind {
    /// Kafka's word for the type.
    var word: String {
        switch self {
        case .unknown: "unknown"
        case .boolean: "boolean"
        case .string: "string"
        case .int: "int"
        case .short: "short"
        case .long: "long"
        case .double: "double"
        case .list: "list"
        case .class: "class"
        case .password: "password"
        }
    }
}

extension Setting.Update {
    fileprivate var word: String {
        switch self {
        case .readOnly: "restart"
        case .perBroker: "broker"
        case .clusterWide: "cluster"
        }
    }
}
