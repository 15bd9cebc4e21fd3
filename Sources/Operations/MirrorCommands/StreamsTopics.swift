import KafkaClient
import KafkaMessages

/// Recognizes the internal topics of Kafka Streams, which a reset of the application deletes, and its next start creates again.
///
/// They hold only what the application derives from its input. Their old copies would give it a state that does not
/// fit its offsets, so they are the only topics that the mirror deletes.
enum StreamsTopics {
    private static let suffixes: [String] = [
        "-changelog", "-repartition", "-subscription-registration-topic",
        "-subscription-response-topic",
    ]

    /// Whether a topic has such a name, which begins with the application's group, and the setting that Streams gives them all.
    static func has(_ topic: String, in cluster: KafkaClient) throws(ClientError) -> Bool {
        guard let suffix = suffixes.first(where: topic.hasSuffix),
            try cluster.configs(of: .topic(topic), keys: ["message.timestamp.type"])
                .contains(where: { $0.isOwn && $0.value == "CreateTime" })
        else { return false }
        let stem: String = String(topic.dropLast(suffix.count))
        return try cluster.groups().contains { stem.hasPrefix("\($0.id)-") }
    }
}
