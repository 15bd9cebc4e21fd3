import Bytes
import ClusterMetadata
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Mirroring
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
    /// What the last update has found about each topic.
    private(set) var findings: [String: MirrorCheckpoints.Finding] = [:]
    /// The topics that the old cluster had then.
    private(set) var originals: Set<String> = []
    private var followed: FollowedSettings

    init(from source: KafkaClient, to target: KafkaClient, deletionDelayMs: Int64 = 0) {
        self.source = source
        self.target = target
        followed = FollowedSettings(
            from: source, to: target, delay: DeletionDelay(milliseconds: deletionDelayMs))
    }

    /// A sentence for each way in which a copy's settings or partitions could not follow its original.
    var gaps: [String] { followed.differences.sorted { $0.key < $1.key }.flatMap(\.value) }

    /// Says for each topic what an update would do with it, and changes nothing.
    func preview(_ options: MirrorOptions) throws(ClientError) -> [(topic: String, outcome: String)]
    {
        let standby: StandbyState = try StandbyState(target)
        let present = standby.topics
        let origin: MirrorCheckpoints.Source = .init(
            id: try source.clusterID(), address: options.from)
        let originals = try source.topicsByName()
        var outcomes: [(topic: String, outcome: String)] = options.topics.filter {
            originals[$0] == nil
        }.map {
            ($0, "the other cluster has no such topic")
        }
        for (name, topic) in originals.sorted(by: { $0.key < $1.key })
        where !topic.isInternal && options.includes(name) {
            let obstacle: String? = try obstacle(
                to: topic, copy: present[name], options, standby, origin)?.reason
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
        _ options: MirrorOptions, _ standby: StandbyState, _ fed: FedCopies,
        from origin: MirrorCheckpoints.Source, _ notify: (String) -> Void,
        risks: (_ topic: String, _ isFirst: Bool) -> [String]
    ) throws(ClientError) -> [MirrorOverview.Topic] {
        // An update that fails halfway leaves the findings of the one before.
        var next: MirroredTopics = self
        defer { followed = next.followed }
        let copies: [MirrorOverview.Topic] = try next.compare(
            options, standby, fed, origin, notify, risks)
        self = next
        return copies
    }

    private mutating func compare(
        _ options: MirrorOptions, _ standby: StandbyState, _ fed: FedCopies,
        _ origin: MirrorCheckpoints.Source, _ notify: (String) -> Void,
        _ risks: (String, Bool) -> [String]
    ) throws(ClientError) -> [MirrorOverview.Topic] {
        var present = standby.topics
        let listed: [String: MetadataResponse.Topics] = try source.topicsByName()
        originals = Set(listed.keys)
        (leftOut, refused, outdated, findings) = ([], [], [], [:])
        try noteMissing(options, standby, origin, notify)
        let chosen: [MetadataResponse.Topics] = listed.filter {
            !$1.isInternal && options.includes($0)
        }
        .sorted { $0.key < $1.key }.map(\.value)
        let settings: FollowedSettings.Reading = try followed.read(chosen, options, standby)
        try fed.checkAreClosed()
        let isFirst: Bool = !chosen.contains { present[$0.name ?? ""] != nil }
        var copies: [MirrorOverview.Topic] = []
        for topic in chosen {
            let name: String = topic.name ?? ""
            var entry = MirrorOverview.Topic()
            entry.name = name
            entry.originalId = topic.topicId
            entry.partitionCount = Int32(topic.partitions.count)
            do throws(ClientError) {
                try source.check(topic.errorCode, "the old cluster", nil)
                if let obstacle = try obstacle(
                    to: topic, copy: present[name], options, standby, origin)
                {
                    leaveOut(name, try deleteIfReset(present[name], obstacle, standby, fed), notify)
                    continue
                }
                let own: [String] =
                    [Self.warning(aboutMovedKeysOf: topic)].compactMap { $0 }
                    + followed.tableGaps[name, default: []]
                outdated += own
                if let copy = present[name] {
                    entry.topicId = copy.topicId
                } else if !options.acceptGaps, let gap = (own + risks(name, isFirst)).first {
                    refused.append(name)
                    leaveOut(name, (.stopped, nil, "topic \(name) is not copied, because \(gap)")) {
                        _ in
                    }
                    continue
                } else {
                    entry.topicId = try create(name, like: topic, settings, fed, notify)
                    if topic.isMerged {
                        present[topic.writtenName] = try target.topic(
                            topic.writtenName, fresh: true)
                    }
                }
            } catch {
                guard error.concernsOneTopic else { throw error }
                let reason: String = "topic \(name) is not copied: \(error.message)"
                leaveOut(name, (.stopped, standby.copy(name, of: origin), reason), notify)
                continue
            }
            let copy: MirrorCheckpoints.Copy =
                standby.copies[name] ?? .init(id: entry.topicId, lossCounts: [])
            findings[name] = (.waiting, copy, "")
            if try !follow(topic, with: present[name], settings, fed, notify) {
                entry.partitionCount = Int32(present[name]?.partitions.count ?? 0)
                leaveOut(name, (.stopped, copy, followed.differences[name]?.first ?? ""), notify)
            }
            copies.append(entry)
        }
        let names: Set<String> = Set(copies.map(\.name))
        followed.differences = followed.differences.filter { names.contains($0.key) }
        return copies
    }

    /// Deletes the copy of a topic that a reset of its application has replaced; the next update makes it anew.
    private mutating func deleteIfReset(
        _ copy: MetadataResponse.Topics?, _ finding: MirrorCheckpoints.Finding,
        _ standby: StandbyState, _ fed: FedCopies
    ) throws(ClientError) -> MirrorCheckpoints.Finding {
        guard finding.state == .replaced, let copy, let name = copy.name,
            try StreamsTopics.wasReset(name, in: source, target: target, standby)
        else { return finding }
        let reset: String = "topic \(name) was created again by Kafka Streams, and is copied anew"
        guard followed.delay.hold(["\(copy.topicId)"], of: name).isEmpty else {
            return (.replaced, finding.copy, reset + " after --delay-deletions")
        }
        try fed.check(beforeWriting: name)
        try MirrorSide.new.needing("DELETE on topic \(name)") { () throws(ClientError) in
            try target.deleteTopic(name, id: copy.topicId)
        }
        return (.replaced, finding.copy, reset)
    }

    private mutating func leaveOut(
        _ name: String, _ finding: MirrorCheckpoints.Finding, _ notify: (String) -> Void
    ) {
        leftOut.append(name)
        findings[name] = finding
        notify(finding.reason)
    }

    /// Notes the named topics that the old cluster does not list, and the copies of those that it has listed before.
    private mutating func noteMissing(
        _ options: MirrorOptions, _ standby: StandbyState, _ origin: MirrorCheckpoints.Source,
        _ notify: (String) -> Void
    ) throws(ClientError) {
        let known: [String] = standby.copies.keys.filter {
            standby.entry(of: $0)?.source.id == origin.id
        }
        let names: [String] = Set(known + options.topics).subtracting(originals)
            .filter(options.includes).sorted()
        let answers: [MetadataResponse.Topics] =
            names.isEmpty ? [] : try source.metadata(of: names).topics
        for name in names {
            let copy: MirrorCheckpoints.Copy? = standby.copy(name, of: origin)
            let code: ErrorCode = ErrorCode(
                rawValue: answers.first { $0.name == name }?.errorCode ?? 0)
            guard code == .unknownTopicOrPartition || code == .invalidTopicException else {
                let hidden: String = "the old cluster: the user needs DESCRIBE on topic \(name)"
                let cause: String =
                    code == .topicAuthorizationFailed ? hidden : "the old cluster does not list it"
                leaveOut(name, (.stopped, copy, "topic \(name) is not copied: \(cause)"), notify)
                continue
            }
            if let copy {
                findings[name] = (.gone, copy, "the original of topic \(name) is gone")
                notify("the original of topic \(name) is gone, and its copy stays")
            }
            if options.topics.contains(name) {
                leftOut.append(name)
                notify("the other cluster has no topic \(name)")
            }
        }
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
        to topic: MetadataResponse.Topics, copy: MetadataResponse.Topics?, _ options: MirrorOptions,
        _ standby: StandbyState, _ origin: MirrorCheckpoints.Source
    ) throws(ClientError) -> MirrorCheckpoints.Finding? {
        let name: String = topic.name ?? ""
        // A table comes before its input, and its copy brings that of the input.
        let table: String =
            topic.isMergeInput ? String(name.dropLast(MergeInput.suffix.count)) : name
        guard options.includes(table), options.includes(topic.writtenName), !leftOut.contains(table)
        else {
            let reason: String = "the merged table \(table) and its input are copied only together"
            return (findings[table]?.state ?? .stopped, standby.copy(name, of: origin), reason)
        }
        guard let copy else { return nil }
        guard let mark = try standby.mark(of: name), mark.isClosed else {
            return (
                .stopped, nil,
                "topic \(name) exists, and is no copy; --exclude \(name) leaves it out"
            )
        }
        let anew: String = "; delete the copy to have it copied anew"
        guard !mark.isOf(topic.topicId) else {
            return Self.rescaling(of: topic, after: copy).map {
                (.stopped, standby.copies[name], $0 + anew)
            }
        }
        if let other = standby.entry(of: name)?.source, standby.copy(name, of: origin) == nil {
            let reason: String =
                "topic \(name) is the copy of one in \(other.address); --exclude \(name) leaves it out"
            return (.stopped, nil, reason)
        }
        return (
            .replaced, standby.copies[name],
            "topic \(name) was created again in the other cluster" + anew
        )
    }

    /// Gives a copy the partitions and settings of its original, and returns false if it lacks partitions.
    ///
    /// The partitions that it has are copied even if a cluster refuses these requests.
    private mutating func follow(
        _ topic: MetadataResponse.Topics, with copy: MetadataResponse.Topics?,
        _ settings: FollowedSettings.Reading, _ fed: FedCopies,
        _ notify: (String) -> Void
    ) throws(ClientError) -> Bool {
        let name: String = topic.name ?? ""
        var isWhole: Bool = copy?.partitions.count ?? .max >= topic.partitions.count
        do throws(ClientError) {
            if !isWhole {
                try fed.check(beforeWriting: name)
                try MirrorSide.new.needing("ALTER on topic \(name)") { () throws(ClientError) in
                    try target.addPartitions(to: name, count: Int32(topic.partitions.count))
                }
                isWhole = true
            }
            try followed.follow(name, settings, fed, notify)
        } catch {
            guard error.concernsOneTopic else { throw error }
            followed.differences[name] = [
                "topic \(name) does not follow its original: \(error.message)"
            ]
            followed.compareAgain(name)
        }
        return isWhole
    }

    private mutating func create(
        _ name: String, like original: MetadataResponse.Topics,
        _ settings: FollowedSettings.Reading, _ fed: FedCopies,
        _ notify: (String) -> Void
    ) throws(ClientError) -> Uuid {
        try MirrorSide.new.checkMissing(name, in: target)
        let configs = MirroredSettings(
            try settings.originals.of(name), of: name, level: settings.standby.level, notify
        ).initial
        followed.compareAgain(name)
        try fed.check(beforeWriting: name)
        return try MirrorSide.new.needing("CREATE on topic \(name)") { () throws(ClientError) in
            try target.createTopic(
                name, partitions: Int32(original.partitions.count),
                configs: MirrorMark.configs(original.topicId) + configs)
        }
    }
}

extension KafkaClient {
    /// All topics of the cluster.
    func topicsByName() throws(ClientError) -> [String: MetadataResponse.Topics] {
        Dictionary(try metadata(of: nil).topics.map { ($0.name ?? "", $0) }) { $1 }
    }
}
