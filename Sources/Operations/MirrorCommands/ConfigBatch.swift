import KafkaClient
import KafkaMessages

/// The settings of many topics, read with few requests.
struct ConfigBatch {
    /// Those of the topics that the cluster has described.
    let found: [String: [MirroredSettings.Config]]
    private let keys: [String]?
    private let client: KafkaClient
    private let side: MirrorSide

    /// Reads the settings in `keys`, or all if it is nil.
    init(_ keys: [String]?, of topics: [String], in client: KafkaClient, _ side: MirrorSide)
        throws(ClientError)
    {
        found = try client.configs(keys, ofTopics: topics)
        self.keys = keys
        self.client = client
        self.side = side
    }

    /// The settings of a topic; one that was not described is asked for alone, which names the reason.
    func of(_ topic: String) throws(ClientError) -> [MirroredSettings.Config] {
        // The mirror needs ALTER_CONFIGS in the new cluster, which implies DESCRIBE_CONFIGS.
        let right: String = side == .old ? "DESCRIBE_CONFIGS" : "ALTER_CONFIGS"
        if let configs = found[topic] { return configs.sorted { $0.name < $1.name } }
        return try side.needing("\(right) on topic \(topic)") { () throws(ClientError) in
            try client.configs(of: .topic(topic), keys: keys)
        }
    }
}
