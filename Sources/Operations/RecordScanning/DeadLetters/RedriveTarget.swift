import KafkaClient
import KafkaMessages
import KafkaProtocol
import SchemaFormats
import Security

/// What a dry run can learn of a topic that letters would go to.
struct RedriveTarget {
    private let mayWrite: Bool
    /// Empty if the user may not read them.
    private var settings: [String: String] = [:]

    init(_ topic: String, by client: KafkaClient) throws {
        mayWrite = try client.operations(onTopic: topic).contains(.write)
        for config in (try? client.configs(of: .topic(topic))) ?? [] {
            settings[config.name] = config.value
        }
    }

    /// Why the topic may refuse letters although ``refusal(ofBatch:hasKey:)`` finds nothing.
    var doubt: String? {
        if settings.isEmpty { return "its limits are not known without DESCRIBE_CONFIGS" }
        let validates: Bool = RecordPart.allCases.contains {
            settings["confluent.\($0.rawValue).schema.validation"] == "true"
        }
        return validates ? "it validates schemas, which only the real run does" : nil
    }

    /// The error with which its broker would answer.
    func refusal(ofBatch byteCount: Int, hasKey: Bool) -> ErrorCode? {
        guard mayWrite else { return .topicAuthorizationFailed }
        if settings["strom.mirror"] == "true" { return .policyViolation }
        if byteCount > settings["max.message.bytes"].flatMap({ Int($0) }) ?? .max {
            return .messageTooLarge
        }
        let isCompacted: Bool =
            settings["cleanup.policy"]?.split(separator: ",").contains("compact") ?? false
        return isCompacted && !hasKey ? .invalidRecord : nil
    }
}
