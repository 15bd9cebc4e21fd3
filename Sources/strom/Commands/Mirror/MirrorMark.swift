import Bytes
import KafkaClient
import KafkaMessages

/// The settings that make a topic a copy: one keeps other writers out, one names the original.
struct MirrorMark {
    /// Empty if the other cluster has no topic ids, as Kafka before 2.8.
    private let originalID: String

    private static let flag = "strom.mirror"
    private static let id = "strom.mirror.topic.id"
    static let keys = [flag, id]

    /// Nil if the topic is no copy.
    init?(of topic: String, in target: KafkaClient) throws(ClientError) {
        let configs = try MirrorSide.new.needing("ALTER_CONFIGS on topic \(topic)") {
            () throws(ClientError) in try target.configs(of: .topic(topic), keys: Self.keys)
        }
        guard configs.contains(where: { $0.name == Self.flag && $0.value == "true" }) else {
            return nil
        }
        originalID = configs.first { $0.name == Self.id }?.value ?? ""
    }

    /// The settings for a new copy.
    static func configs(_ original: Uuid) -> [(key: String, value: String)] {
        [(flag, "true")] + (original.isZero ? [] : [(id, "\(original)")])
    }

    /// False if the copy is known to be that of another topic.
    func isOf(_ original: Uuid) -> Bool {
        originalID.isEmpty || original.isZero || originalID == "\(original)"
    }
}
