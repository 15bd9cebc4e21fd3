import ClusterMetadata
import KafkaClient
import KafkaMessages
import Syscalls

/// Keeps the settings of the copies like those of their originals: schema validation at each update, the others every minute.
struct FollowedSettings {
    private let source: KafkaClient
    private let target: KafkaClient
    var delay: DeletionDelay
    /// For each topic, a sentence for each way in which it could not follow.
    var differences: [String: [String]] = [:]
    /// The gaps that each topic has as a table.
    private(set) var tableGaps: [String: [String]] = [:]
    /// When the settings of a topic were compared last.
    private var compared: [String: Instant] = [:]

    /// The interval between comparisons of a topic's settings, which have some kilobytes in each cluster.
    private static let compareMs: Int64 = 60_000

    init(from source: KafkaClient, to target: KafkaClient, delay: DeletionDelay) {
        self.source = source
        self.target = target
        self.delay = delay
    }

    /// The settings that one update reads.
    struct Reading {
        /// All of those topics that are due, in both clusters.
        let originals: ConfigBatch
        let copies: ConfigBatch
        /// The schema validation of all originals.
        let validation: ConfigBatch
        let due: Set<String>
        let standby: StandbyState
    }

    /// Reads the settings of all topics at once, and finds the gaps of the tables among those that are due.
    mutating func read(
        _ topics: [MetadataResponse.Topics], _ options: MirrorOptions, _ standby: StandbyState
    ) throws(ClientError) -> Reading {
        // Topics that are open get no settings.
        let own: [MetadataResponse.Topics] = topics.filter {
            !$0.isMergeInput
                && (standby.topics[$0.name ?? ""] == nil || standby.copies[$0.name ?? ""] != nil)
        }
        let due: [MetadataResponse.Topics] = own.filter {
            standby.topics[$0.name ?? ""] == nil || isDue($0.name ?? "")
        }
        let names: [String] = due.compactMap(\.name)
        let settings: Reading = Reading(
            originals: try ConfigBatch(nil, of: names, in: source, .old),
            copies: try ConfigBatch(
                nil, of: names.filter { standby.topics[$0] != nil }, in: target, .new),
            validation: try ConfigBatch(
                MirroredValidation.keys, of: own.compactMap(\.name), in: source, .old),
            due: Set(names), standby: standby)
        let gaps: MirroredTable.Gaps = try MirroredTable.gaps(
            of: due, originals: settings.originals, copies: settings.copies, in: source, standby,
            copiesSchemas: options.includes(SchemasTopic.name)
                || (try? standby.mark(of: SchemasTopic.name)) != nil)
        tableGaps.merge(gaps.sentences) { $1 }
        // The next comparison tries again, and the checkpoint reports a lasting refusal.
        if standby.storesEntries { try? target.store(gaps.entries) }
        return settings
    }

    /// Makes the settings of a topic due.
    mutating func compareAgain(_ name: String) { compared[name] = nil }

    /// Changes the settings of a copy that differ from those that were read.
    mutating func follow(
        _ name: String, _ settings: Reading, _ fed: FedCopies, _ notify: (String) -> Void
    )
        throws(ClientError)
    {
        if settings.due.contains(name) { try compare(name, settings, fed, notify) }
        if let original = settings.validation.found[name] {
            try MirrorSide.new.needing("ALTER_CONFIGS on topic \(name)") {
                () throws(ClientError) in
                let changes: MirroredValidation.Changes = MirroredValidation.changes(
                    from: try settings.standby.configs.of(name), to: original)
                guard !changes.isEmpty else { return }
                try fed.check(beforeWriting: name)
                try target.change(.topic(name), changes)
            }
        }
    }

    /// Whether it is time to compare the settings of a topic.
    private func isDue(_ name: String) -> Bool {
        compared[name].map { Instant.now().milliseconds(since: $0) >= Self.compareMs } ?? true
    }

    private mutating func compare(
        _ name: String, _ read: Reading, _ fed: FedCopies, _ notify: (String) -> Void
    )
        throws(ClientError)
    {
        let now = Instant.now()
        let settings = MirroredSettings(
            try read.originals.of(name), of: name, level: read.standby.level, notify)
        let present: [MirroredSettings.Config] = try read.copies.of(name)
        let changes: [DeletionDelay.Change] = delay.due(
            settings.changes(from: present), of: name, with: present, notify)
        if !changes.isEmpty { try fed.check(beforeWriting: name) }
        // ALTER_CONFIGS implies DESCRIBE_CONFIGS, so only that right is named.
        differences[name] = try MirrorSide.new.needing("ALTER_CONFIGS on topic \(name)") {
            () throws(ClientError) in
            try target.changeWhereValid(.topic(name), changes)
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
        compared[name] = delay.knows(name) ? nil : now
    }
}
