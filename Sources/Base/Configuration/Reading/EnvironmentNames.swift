import Encoding

/// How environment variables name settings: as in Kafka's official image.
///
/// After `KAFKA_`, `KAFKA_CFG_` (Bitnami's image) or `STROM_`, `_` stands for a dot, `__` for an underscore
/// and `___` for a dash: `KAFKA_LOG_RETENTION_HOURS` is `log.retention.hours`.
package enum EnvironmentNames {
    /// The setting that a variable names, or nil.
    package static func key(for variable: String) -> String? {
        guard !others.contains(variable) else { return nil }
        // As the flag --data-dir.
        if variable == "STROM_DATA_DIR" { return "log.dirs" }
        if let rest = variable.dropping("KAFKA_CFG_") ?? variable.dropping("KAFKA_") {
            return decoded(rest)
        }
        guard let rest = variable.dropping("STROM_") else { return nil }
        let key = decoded(rest)
        guard !ListenerSettingName.isCandidate(key), !ConfigProviders.isOfProvider(key) else {
            return key
        }
        let own = "strom.\(key)"
        return BrokerSettings.row(own) != nil || BrokerSettings.row(key) == nil ? own : key
    }

    /// Whether Kubernetes or Docker set the variable to tell the address of a service that has kafka or
    /// strom in its name.
    static func isService(_ variable: (name: String, value: String)) -> Bool {
        let name = variable.name
        return name.contains("_SERVICE_HOST") || name.contains("_SERVICE_PORT")
            || name.contains("_PORT") && (name.contains("_TCP") || variable.value.contains("://"))
    }

    /// Variables that have a setting's prefix but belong to Java, to container images or to the command line.
    private static let others: Set<String> = [
        "KAFKA_HEAP_OPTS", "KAFKA_OPTS", "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_JMX_OPTS",
        "KAFKA_JMX_PORT", "KAFKA_JMX_HOSTNAME", "KAFKA_GC_LOG_OPTS", "KAFKA_LOG4J_OPTS",
        "KAFKA_LOG4J_ROOT_LOGLEVEL", "KAFKA_LOG4J_LOGGERS", "KAFKA_TOOLS_LOG4J_LOGLEVEL",
        "KAFKA_VERSION", "KAFKA_HOME", "KAFKA_ENABLE_KRAFT", "KAFKA_SKIP_KRAFT_STORAGE_INIT",
        "STROM_BOOTSTRAP", "STROM_REGISTRY", "STROM_PROFILE",
    ]

    private static func decoded(_ name: Substring) -> String {
        var result = ""
        var underscores = 0
        for character in name.lowercased() + "\0" {
            guard character != "_" else {
                underscores += 1
                continue
            }
            result += meaning(of: underscores)
            underscores = 0
            if character != "\0" { result.append(character) }
        }
        return result
    }

    private static func meaning(of underscores: Int) -> String {
        switch underscores {
        case 0: ""
        case 1: "."
        case 2: "_"
        case 3: "-"
        default: String(repeating: "_", count: underscores)
        }
    }
}

extension String {
    /// The text after the prefix, or nil if the text does not begin with it.
    fileprivate func dropping(_ prefix: String) -> Substring? {
        hasPrefix(prefix) ? dropFirst(prefix.count) : nil
    }
}
