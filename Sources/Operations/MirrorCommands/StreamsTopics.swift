import Administration
import KafkaClient
import KafkaMessages

/// Recognizes the internal topics of Kafka Streams, which a reset of the application deletes, and its next start creates again.
///
/// They hold only what the application derives from its input. Their old copies would give it a state that does not
/// fit its offsets, so they are the only topics that the mirror deletes.
enum StreamsTopics {
    private static let suffixes: [String] = ApplicationTopics.streamsSuffixes

    /// Whether a topic that was created again is one of them, and its application was reset.
    ///
    /// A reset keeps the input. If that is gone too, the source may have lost its disks, and the copy be all that is left.
    static func wasReset(
        _ topic: String, in source: KafkaClient, target: KafkaClient, _ standby: StandbyState
    ) throws(ClientError) -> Bool {
        let groups: [String] = try applications(of: topic, in: source)
        guard !groups.isEmpty else { return false }
        let originals: [String: MetadataResponse.Topics] = try source.topicsByName()
        for group in groups {
            for input in Set(try target.committedOffsets(of: group).map(\.topic))
            where standby.copies[input] != nil && !suffixes.contains(where: input.hasSuffix) {
                guard let original = originals[input],
                    try standby.mark(of: input)?.isOf(original.topicId) == true
                else { return false }
            }
        }
        return true
    }

    /// Returns the groups with which the name begins, if a topic has such a name and the setting that Streams gives them all.
    private static func applications(of topic: String, in cluster: KafkaClient) throws(ClientError)
        -> [String]
    {
        guard suffixes.contains(where: topic.hasSuffix),
            try cluster.configs(of: .topic(topic), keys: ["message.timestamp.type"])
                .contains(where: { $0.isOwn && $0.value == "CreateTime" })
        else { return [] }
        return try cluster.groups().map(\.id).filter(
            ApplicationTopics.possibleGroups(of: topic).contains)
    }
}
