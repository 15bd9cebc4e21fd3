import Bytes
import ClusterMetadata
import Configuration
import KafkaClient
import KafkaMessages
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
    /// Those of them that have no copy because of a gap.
    private(set) var refused: [String] = []
    /// A sentence for each topic whose copy has, or would have, outdated records or too few rows.
    private(set) var outdated: [String] = []
    private var differences: [String: [String]] = [:]
    private var tableGaps: [String: [String]] = [:]
    /// When the settings of a topic were compared last.
    private var compared: [String: Instant] = [:]

    /// The interval between comparisons of a topic's settings, which take two requests for each topic.
    private static let compareMs: Int64 = 60_000

    init(from source: KafkaClient, to target: KafkaClient) {
        self.source = source
        self.target = target
    }

    /// A sentence for each way in which a copy's settings or partitions could not follow its original.
    var gaps: [String] { differences.sorted { $0.key < $1.key }.flatMap(\.value) }

    /// Says for each topic what an update would do with it, and changes nothing.
    func preview(_ options: MirrorOptions) throws(ClientError) -> [(topic: String, outcome: String)]
    {
        let present = try target.topicsByName()
        let originals = try source.topicsByName()
        var outcomes: [(topic: String, outcome: String)] = options.topics.filter {
            originals[$0] == nil
        }.map {
            ($0, "the other cluster has no such topic")
        }
        for (name, topic) in originals.sorted(by: { $0.key < $1.key })
        where !topic.isInternal && options.includes(name) {
            let obstacle: String? = try obstacle(to: topic, copy: present[name], options)
            outcomes.append(
                (
                    name,
                    obstacle
                        ?? (present[name] == nil
                            ? "would be created and copied" : "would be copied")
                ))
        }
        return outcomes
    }

    /// Returns the topics to copy; one that a cluster refuses is left out, and tried again by the next call.
    ///
    /// `risks` names the gaps that a new copy would have, and is told whether no other copy exists.
    mutating func update(
        _ options: MirrorOptions, _ notify: (String) -> Void,
        risks: (_ topic: String, _ isFirst: Bool) -> [String]
    ) throws(ClientError) -> [MirrorOverview.Topic] {
        var present = try target.topicsByName()
        let originals = try source.topicsByName()
        leftOut = options.topics.filter { originals[$0] == nil && options.includes($0) }
        for name in leftOut {
            do throws(ClientError) {
                try MirrorSide.old.checkMissing(name, in: source)
                notify("the other cluster has no topic \(name)")
            } catch {
                notify("topic \(name) is not copied: \(error.message)")
            }
        }
        (refused, outdated) = ([], [])
        let isFirst: Bool = !originals.contains { name, topic in
            !topic.isInternal && options.includes(name) && present[name] != nil
        }
        var copies: [MirrorOverview.Topic] = []
        for (name, topic) in originals.sorted(by: { $0.key < $1.key })
        where !topic.isInternal && options.includes(name) {
            var entry = MirrorOverview.Topic()
            entry.name = name
            entry.originalId = topic.topicId
            entry.partitionCount = Int32(topic.partitions.count)
            do throws(ClientError) {
                try source.check(topic.errorCode, "the old cluster", nil)
                if let obstacle = try obstacle(to: topic, copy: present[name], options) {
                    notify(obstacle)
                    leftOut.append(name)
                    continue
                }
                if present[name] == nil || isDue(name), !topic.isMergeInput {
                    tableGaps[name] = try MirroredTable.gaps(
                        of: topic, in: source, to: target, hasCopy: present[name] != nil,
                        copiesSchemas: options.includes(SchemasTopic.name))
                }
                let own: [String] =
                    [Self.warning(aboutMovedKeysOf: topic)].compactMap { $0 }
                    + tableGaps[name, default: []]
                outdated += own
                if let copy = present[name] {
                    entry.topicId = copy.topicId
                } else if !options.acceptGaps, !own.isEmpty || !risks(name, isFirst).isEmpty {
                    refused.append(name)
                    leftOut.append(name)
                    continue
                } else {
                    entry.topicId = try create(name, like: topic, notify)
                    if topic.isMerged {
                        present[topic.writtenName] = try target.topic(topic.writtenName)
                    }
                }
            } catch {
                guard error.isAnswer else { throw error }
                notify("topic \(name) is not copied: \(error.message)")
                leftOut.append(name)
                continue
            }
            if try !follow(topic, with: present[name], notify) {
                entry.partitionCount = Int32(present[name]?.partitions.count ?? 0)
                leftOut.append(name)
            }
            copies.append(entry)
        }
        let names: Set<String> = Set(copies.map(\.name))
        differences = differences.filter { names.contains($0.key) }
        return copies
    }

    /// Nil unless the original serves moved keys, which it removes without a tombstone, so that the copy keeps them.
    static func warning(aboutMovedKeysOf topic: MetadataResponse.Topics) -> String? {
        guard topic.isRescaled, !topic.hidesMovedKeys else { return nil }
        return
            "topic \(topic.name ?? "") was rescaled and may still serve moved records, so its copy can keep the old row of a key, "
            + "even of one that was deleted since; copy it only after compaction has removed them"
    }

    /// Nil unless the original was rescaled after the copy was made, which then has the moved keys in their old partitions.
    static func rescaling(of topic: MetadataResponse.Topics, after copy: MetadataResponse.Topics)
        -> String?
    {
        topic.isRescaled && copy.partitions.count < topic.partitions.count
            ? "topic \(topic.name ?? "") was rescaled in the other cluster after its copy was made"
            : nil
    }

    /// Says why a topic must not be copied; nil if it may be.
    private func obstacle(
        to topic: MetadataResponse.Topics, copy: MetadataResponse.Topics?, _ options: MirrorOptions
    ) throws(ClientError) -> String? {
        let name: String = topic.name ?? ""
        // A table comes before its input, and its copy brings that of the input.
        let table: String =
            topic.isMergeInput ? String(name.dropLast(MergeInput.suffix.count)) : name
        guard options.includes(table), options.includes(topic.writtenName), !leftOut.contains(table)
        else { return "the merged table \(table) and its input are copied only together" }
        guard let copy else { return nil }
        guard let mark = try MirrorMark(of: name, in: target), mark.isClosed else {
            return "topic \(name) exists, and is no copy; --exclude \(name) leaves it out"
        }
        let change: String? =
            mark.isOf(topic.topicId)
            ? Self.rescaling(of: topic, after: copy)
            : "topic \(name) was created again in the other cluster"
        return change.map { $0 + "; delete the copy to have it copied anew" }
    }

    /// Gives a copy the partitions and settings of its original, and returns false if it lacks partitions.
    ///
    /// The partitions that it has are copied even if a cluster refuses these requests.
    private mutating func follow(
        _ topic: MetadataResponse.Topics, with copy: MetadataResponse.Topics?,
        _ notify: (String) -> Void
    ) throws(ClientError) -> Bool {
        let name: String = topic.name ?? ""
        var isWhole: Bool = copy?.partitions.count ?? .max >= topic.partitions.count
        do throws(ClientError) {
            if !isWhole {
                try MirrorSide.new.needing("ALTER on topic \(name)") { () throws(ClientError) in
                    try target.addPartitions(to: name, count: Int32(topic.partitions.count))
                }
                isWhole = true
            }
            if !topic.isMergeInput { try followSettings(of: name, notify) }
        } catch {
            guard error.isAnswer else { throw error }
            differences[name] = ["topic \(name) does not follow its original: \(error.message)"]
            compared[name] = nil
        }
        return isWhole
    }

    private mutating func create(
        _ name: String, like original: MetadataResponse.Topics, _ notify: (String) -> Void
    ) throws(ClientError) -> Uuid {
        try MirrorSide.new.checkMissing(name, in: target)
        let configs = try MirroredSettings(of: name, in: source, for: target, notify).initial
        compared[name] = nil
        return try MirrorSide.new.needing("CREATE on topic \(name)") { () throws(ClientError) in
            try target.createTopic(
                name, partitions: Int32(original.partitions.count),
                configs: MirrorMark.configs(original.topicId) + configs)
        }
    }

    /// Whether it is time to compare the settings of a topic.
    private func isDue(_ name: String) -> Bool {
        compared[name].map { Instant.now().milliseconds(since: $0) >= Self.compareMs } ?? true
    }

    private mutating func followSettings(of name: String, _ notify: (String) -> Void)
        throws(ClientError)
    {
        let now = Instant.now()
        guard isDue(name) else { return }
        let settings = try MirroredSettings(of: name, in: source, for: target, notify)
        // ALTER_CONFIGS implies DESCRIBE_CONFIGS, so only that right is named.
        differences[name] = try MirrorSide.new.needing("ALTER_CONFIGS on topic \(name)") {
            () throws(ClientError) in
            try target.changeWhereValid(
                .topic(name), settings.changes(from: try target.configs(of: .topic(name))))
        }
        if settings.minInSyncReplicas > 1,
            try target.topic(name).partitions.contains(where: {
                $0.replicaNodes.count < settings.minInSyncReplicas
            })
        {
            notify(
                "topic \(name) has min.insync.replicas=\(settings.minInSyncReplicas), and its copy has fewer replicas; "
                    + "`strom topic reassign \(name) --replicas N` adds some")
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
