import Administration
import KafkaClient
import KafkaMessages
import Security

/// kafka-configs and kafka-acls.
extension KafkaOutput {
    /// The sources of settings by their numbers (KIP-226).
    private static let sources = [
        "UNKNOWN", "DYNAMIC_TOPIC_CONFIG", "DYNAMIC_BROKER_CONFIG", "DYNAMIC_DEFAULT_BROKER_CONFIG",
        "STATIC_BROKER_CONFIG", "DEFAULT_CONFIG", "DYNAMIC_BROKER_LOGGER_CONFIG",
        "DYNAMIC_CLIENT_METRICS_CONFIG", "DYNAMIC_GROUP_CONFIG",
    ]

    /// The settings that a resource has of its own, or all.
    static func lines(
        of configs: [DescribeConfigsResponse.Results.Configs], for resource: ConfigResource,
        showingAll: Bool
    ) -> [String] {
        let (name, source): (String, Int8) =
            switch resource {
            case .topic: (resource.words, 1)
            case .broker: (resource.words, 2)
            case .allBrokers: ("brokers in the cluster", 3)
            case .brokerLogger(let id): ("broker-logger \(id)", 6)
            case .clientMetrics(let name): ("client-metric \(name)", 7)
            case .group: (resource.words, 8)
            }
        let kind = resource == .allBrokers ? "Default" : showingAll ? "All" : "Dynamic"
        var lines = ["\(kind) configs for \(name) are:"]
        for config in configs where showingAll || config.configSource == source {
            let synonyms = config.synonyms.map { synonym in
                let place = sources.indices.contains(Int(synonym.source)) ? Int(synonym.source) : 0
                return "\(sources[place]):\(synonym.name)=\(synonym.value ?? "null")"
            }
            lines.append(
                "  \(config.name)=\(config.value ?? "null") sensitive=\(config.isSensitive) "
                    + "synonyms={\(synonyms.joined(separator: ", "))}")
        }
        return lines
    }

    /// The quotas of a user, client or address.
    static func line(of quotas: EntityQuotas) -> String {
        let entity = QuotaPart.Kind.allCases.compactMap { kind -> String? in
            guard let part = quotas.entity.first(where: { $0.kind == kind }) else { return nil }
            let type = kind == .user ? "user-principal" : kind.rawValue
            return part.name.map { "\(type) '\($0)'" } ?? "the default \(type)"
        }
        let values = quotas.values.map { "\($0.key)=\($0.value)" }.sorted()
        return "Quota configs for \(entity.joined(separator: ", ")) are "
            + values.joined(separator: ", ")
    }

    /// The mechanisms for which a user has a password.
    static func line(of user: UserPasswords) -> String {
        "SCRAM credential configs for user-principal '\(user.name)' are "
            + user.iterations.map { "\($0.key.rawValue)=iterations=\($0.value)" }.sorted()
            .joined(separator: ", ")
    }

    /// A block for each resource; ACLs of the same one must follow each other.
    static func rows(of acls: [Acl]) -> [[String]] {
        var rows: [[String]] = []
        for (place, acl) in acls.enumerated() {
            let pattern = acl.pattern
            if place == 0 || acls[place - 1].pattern != pattern {
                rows.append([
                    "Current ACLs for resource `ResourcePattern(resourceType=\(pattern.type), "
                        + "name=\(pattern.name), patternType=\(pattern.kind.name))`:"
                ])
            }
            rows.append([
                "",
                "(principal=\(acl.principal), host=\(acl.host), operation=\(acl.operation), "
                    + "permissionType=\(acl.permission.name))",
            ])
            if place == acls.count - 1 || acls[place + 1].pattern != pattern { rows.append([]) }
        }
        return rows
    }
}
