import Configuration
package import Encoding
package import KafkaClient
package import KafkaMessages

/// A setting as a broker describes it.
package typealias SettingReport = DescribeConfigsResponse.Results.Configs

extension SettingReport {
    private static let sources: [String] = [
        "", "topic", "broker", "all brokers", "file", "default", "logger", "client metrics",
        "group",
    ]
    private static let types: [String?] = [
        nil, "boolean", "string", "int", "short", "long", "double", "list", "class", "password",
    ]

    /// Where the value comes from, such as `topic` or `default`.
    package var sourceName: String {
        Self.sources.indices.contains(Int(configSource))
            ? Self.sources[Int(configSource)] : "\(configSource)"
    }

    /// As commands and the HTTP API show it.
    package var json: JSON {
        .object([
            ("key", .string(name)), ("value", JSON(value)),
            ("source", .string(sourceName)),
            ("readOnly", .bool(readOnly)), ("secret", .bool(isSensitive)),
            ("documentation", JSON(documentation)),
        ])
    }

    /// The setting as JSON, with its type and the value that it would have after a reset.
    ///
    /// `inherited` is that value if the caller knows it: the synonyms omit settings in other units.
    package func detailedJSON(of resource: ConfigResource, inherited: String?) -> JSON {
        let inherited = inherited ?? synonyms.first { $0.source != configSource }?.value
        let type = Self.types.indices.contains(Int(configType)) ? Self.types[Int(configType)] : nil
        return json.with([
            ("default", JSON(isSet(for: resource) ? inherited : value)), ("type", JSON(type)),
        ])
    }

    /// The value that the topic implies, or its mark; a user's value may override it.
    package var impliedValue: String? {
        synonyms.first { $0.name.hasPrefix(ImpliedValues.prefix) }?.value
    }

    /// Whether a topic has the value as its own or implies it, so that it is not the brokers'.
    package var isOfTopic: Bool {
        configSource == ConfigSource.topic.rawValue || impliedValue != nil
    }

    /// Whether a setting of a topic has the value that it has in a cluster where nobody has set anything.
    package var hasDefaultValue: Bool { value == TopicSettings.row(name)?.fallback }

    /// Whether a user has set the value for the resource itself.
    package func isSet(for resource: ConfigResource) -> Bool {
        switch resource {
        case .topic: configSource == 1
        case .broker: configSource == 2
        case .allBrokers: configSource == 3
        case .brokerLogger: configSource == 6
        case .clientMetrics: configSource == 7
        case .group: configSource == 8
        }
    }

}
