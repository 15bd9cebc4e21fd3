import Bytes
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// Creates a copy of each topic of the source cluster, and keeps its partition count and settings up to date.
///
/// A copy carries a `MirrorMark` with the original's topic id. An existing topic without that mark, or with another id,
/// is left out, so that unrelated records are never mixed.
struct MirroredTopics {
    private let source: KafkaClient
    private let target: KafkaClient
    /// The topics that should be copied, and were not at the last update.
    private(set) var leftOut: [String] = []
    /// When the settings of a topic were compared last.
    private var compared: [String: Instant] = [:]

    /// The interval between comparisons of a topic's settings, which take two requests for each topic.
    private static let compareMs: Int64 = 60_000

    init(from source: KafkaClient, to target: KafkaClient) {
        self.source = source
        self.target = target
    }

    /// - Returns: the topics to copy.
    mutating func update(
        _ options: MirrorOptions, _ notify: (String) -> Void
    ) throws(ClientError) -> [MirrorOverview.Topic] {
        var present = try target.topicsByName()
        let originals = try source.topicsByName()
        var leftOut = options.topics.filter { originals[$0] == nil && options.includes($0) }
        for name in leftOut {
            try MirrorSide.old.checkMissing(name, in: source)
            notify("the other cluster has no topic \(name)")
        }
        var copies: [MirrorOverview.Topic] = []
        for (name, topic) in originals.sorted(by: { $0.key < $1.key })
        where topic.errorCode == 0 && !topic.isInternal && options.includes(name) {
            // A table comes before its input, and its copy brings that of the input.
            let table: String =
                topic.isMergeInput ? String(name.dropLast(MergeInput.suffix.count)) : name
            guard options.includes(table), options.includes(topic.writtenName),
                !leftOut.contains(table)
            else {
                notify("the merged table \(table) and its input are copied only together")
                leftOut.append(name)
                continue
            }
            if topic.isRescaled {
                notify(
                    "topic \(name) was rescaled, so its copy can have a key in two partitions; "
                        + "run `strom topic repair-keys` on it after the finish")
            }
            let count = Int32(topic.partitions.count)
            var entry = MirrorOverview.Topic()
            entry.name = name
            entry.originalId = topic.topicId
            entry.partitionCount = count
            if let copy = present[name] {
                guard let mark = try MirrorMark(of: name, in: target), mark.isClosed else {
                    notify("topic \(name) exists, and is no copy; --exclude \(name) leaves it out")
                    leftOut.append(name)
                    continue
                }
                guard mark.isOf(topic.topicId) else {
                    notify(
                        "topic \(name) was created again in the other cluster; "
                            + "delete the copy to have it copied anew")
                    leftOut.append(name)
                    continue
                }
                if copy.partitions.count < count {
                    try MirrorSide.new.needing("ALTER on topic \(name)") { () throws(ClientError) in
                        try target.addPartitions(to: name, count: count)
                    }
                }
                entry.topicId = copy.topicId
            } else {
                entry.topicId = try create(name, like: topic, notify)
                if topic.isMerged {
                    present[topic.writtenName] = try target.topic(topic.writtenName)
                }
            }
            if !topic.isMergeInput { try followSettings(of: name, notify) }
            copies.append(entry)
        }
        self.leftOut = leftOut
        return copies
    }

    private mutating func create(
        _ name: String, like original: MetadataResponse.Topics, _ notify: (String) -> Void
    ) throws(ClientError) -> Uuid {
        try MirrorSide.new.checkMissing(name, in: target)
        let configs = try MirroredSettings(of: name, in: source, notify).own
        compared[name] = nil
        return try MirrorSide.new.needing("CREATE on topic \(name)") { () throws(ClientError) in
            try target.createTopic(
                name, partitions: Int32(original.partitions.count),
                configs: MirrorMark.configs(original.topicId) + configs)
        }
    }

    private mutating func followSettings(of name: String, _ notify: (String) -> Void)
        throws(ClientError)
    {
        let now = Instant.now()
        if let last = compared[name], now.milliseconds(since: last) < Self.compareMs { return }
        let settings = try MirroredSettings(of: name, in: source, notify)
        do throws(ClientError) {
            // ALTER_CONFIGS implies DESCRIBE_CONFIGS, so only that right is named.
            try MirrorSide.new.needing("ALTER_CONFIGS on topic \(name)") { () throws(ClientError) in
                let changes = settings.changes(from: try target.configs(of: .topic(name)))
                if !changes.isEmpty { try target.change(.topic(name), changes) }
            }
        } catch {
            guard case .refused(.invalidConfig, _, _) = error else { throw error }
            notify("settings are not copied: \(error.message)")
        }
        compared[name] = now
    }
}

extension KafkaClient {
    /// All topics of the cluster.
    func topicsByName() throws(ClientError) -> [String: MetadataResponse.Topics] {
        Dictionary(try metadata(of: nil).topics.map { ($0.name ?? "", $0) }) { $1 }
    }
}
