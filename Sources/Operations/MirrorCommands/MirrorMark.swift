import Bytes
import Configuration
import KafkaClient
import KafkaMessages

/// The settings that make a topic a copy: one keeps other writers out, one names the original.
///
/// `strom mirror finish` removes the first, and the second only when all its work is done. So a later run knows the
/// topics that an interrupted one has left.
struct MirrorMark {
    /// Whether producers are kept out.
    let isClosed: Bool
    /// Empty or zero if the other cluster has no topic ids, as Kafka before 2.8.
    private let originalID: String

    static let flag: String = TopicSettings.mirrorName
    static let id: String = TopicSettings.originalName

    /// Nil if the topic is no copy; with `broker`, as far as that one knows.
    init?(of topic: String, in target: KafkaClient, at broker: Int32? = nil) throws(ClientError) {
        let configs = try MirrorSide.new.needing("ALTER_CONFIGS on topic \(topic)") {
            () throws(ClientError) in
            try target.configs(of: .topic(topic), keys: [Self.flag, Self.id], at: broker)
        }
        self.init(configs)
    }

    /// Reads the mark from a topic's settings; nil if the topic is no copy.
    init?(_ configs: [DescribeConfigsResponse.Results.Configs]) {
        isClosed = configs.contains { $0.name == Self.flag && $0.value == "true" }
        originalID = configs.first { $0.name == Self.id }?.value ?? ""
        guard isClosed || !originalID.isEmpty else { return nil }
    }

    /// The id of the original; zero if it is not known.
    var original: Uuid { Uuid(originalID) ?? .zero }

    /// The settings for a new copy.
    static func configs(_ original: Uuid) -> [(key: String, value: String)] {
        [(flag, "true")] + (original.isZero ? [] : [(id, "\(original)")])
    }

    /// The changes that let producers in; the value `false` tells the controller that records may be missing.
    func opening(isForced: Bool) -> [(key: String, value: String?)] {
        [
            (Self.flag, isForced ? "false" : nil),
            (Self.id, originalID.isEmpty ? "\(Uuid.zero)" : originalID),
        ]
    }

    /// False if the copy is known to be that of another topic.
    func isOf(_ original: Uuid) -> Bool {
        original.isZero || ["", "\(Uuid.zero)", "\(original)"].contains(originalID)
    }
}
