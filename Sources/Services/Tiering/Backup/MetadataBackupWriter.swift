import Bytes
import ClusterBroker
import ClusterController
import ClusterGroups
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import Syscalls
import Telemetry

/// Writes this node's pages of the metadata backup to the object store whenever their contents have changed.
///
/// The controller writes the metadata, and each broker what only it knows, such as the offsets of its groups.
/// ``ClusterRestorer`` builds a new cluster from these pages.
final class MetadataBackupWriter: Sendable {
    private let tier: Tier
    private let history: HistoryCheck
    private let jobs: TierJobs
    private let log: Log
    private let pages = Lock(WrittenPages())
    /// The sum of all tables' revisions of deleted rows at the last attempt, and the last image that was compared with it.
    private let deletions: Lock<(sum: Int64, offset: Offset)> = Lock((0, .none))
    private let watch = Lock(MetadataBackupWatch())

    init(_ tier: Tier, _ history: HistoryCheck, _ jobs: TierJobs, _ log: Log) {
        self.tier = tier
        self.history = history
        self.jobs = jobs
        self.log = log
    }

    /// Makes all pages due again.
    func forgetPages() { pages.withLock { $0 = WrittenPages() } }

    /// Begins a round of writes, unless the last one still runs.
    func write(for broker: BrokerCore, now: Timestamp) {
        if broker.image.tierName == nil, broker.controller.isActive {
            // The next round tries again.
            _ = try? broker.controller.nameTier(now: now)
        }
        history.repeatIfFailed()
        jobs.run(.catalog) { [weak broker, self] in
            guard let broker else { return }
            let sum: Int64 = Self.deletionsSum(in: broker.image)
            deletions.withLock { $0.sum = sum }
            var written = pages.withLock { $0 }
            write(&written, for: broker)
            pages.withLock { [written] in $0 = written }
        }
    }

    /// Writes the pages early if rows were deleted, which a restore would otherwise bring back.
    func writeAfterDeletions(for broker: BrokerCore, now: Timestamp) {
        let image: MetadataImage = broker.image
        guard broker.controller.isActive, deletions.withLock({ $0.offset }) != image.offset else {
            return
        }
        guard Self.deletionsSum(in: image) == deletions.withLock({ $0.sum }) else {
            return write(for: broker, now: now)
        }
        deletions.withLock { $0.offset = image.offset }
    }

    private static func deletionsSum(in image: MetadataImage) -> Int64 {
        image.topics.all.reduce(0) { $0 &+ ($1.definition.state.deletedRows?.shownRevision ?? 0) }
    }

    private func write(_ written: inout WrittenPages, for broker: BrokerCore) {
        let image = broker.image
        let leads = broker.controller.isActive
        guard let name = image.tierName, !TierHistory.isBehind(image),
            !leads || history.mayWriteBackup(in: image.epoch)
        else { return }
        let target = WrittenPages.Target(
            catalog: MetadataBackup(of: name, in: tier.store), tier: tier, history: history,
            broker: broker, image: image)
        do throws(ObjectStoreError) {
            try written.update(target, asController: leads)
            var watch = self.watch.withLock { $0 }
            defer { self.watch.withLock { [watch] in $0 = watch } }
            try watch.look(
                in: target.catalog, intervalMs: jobs.configuration.catalogIntervalMs,
                at: broker.clock(), broker.alerts)
        } catch {
            guard !broker.isStopping else { return }
            log.warning(
                "cannot write the catalog to the object store; trying again later",
                ["reason": error.reason])
        }
    }
}

/// What the store has of this node's pages.
private struct WrittenPages: Sendable {
    /// A page as this node has written it last.
    private struct Written {
        let digest: Int
        /// The versions in the store; nil if it must be asked.
        let keys: [String]?
    }

    private var pages: [String: Written] = [:]
    /// Orders the versions that are written at one offset of the metadata log.
    private var count: Int64 = 0
    /// The offset of the image whose page the store has.
    private var metadataOffset: Offset?
    /// For each page with sections, the partitions that this broker served at the last write.
    private var served: [String: [Int32]] = [:]
    /// The groups of those that it has given up, until their new leaders have written them.
    private var handedOver: [String: [GroupsPage.Section]] = [:]
    /// How far `_schemas` is in the store, as long as this broker leads it.
    private var schemas: (topicID: Uuid, end: Offset)?

    private static let tooManySchemas = NodeAlert(
        .failingRegistry, subject: "catalog",
        problem:
            "the topic _schemas has more than \(SchemasPage.maxBytes >> 20) MiB, so the catalog in the object store gets no new schemas",
        advice: "A restore would lack them. Delete schemas for good, or keep a copy of the topic.")

    /// Writes the pages that have changed.
    ///
    /// A page that fails does not keep the others back, unless the store is away.
    mutating func update(_ target: Target, asController: Bool) throws(ObjectStoreError) {
        var refusals = DeferredRefusal()
        try refusals.note { () throws(ObjectStoreError) in try writeRetention(target) }
        if asController {
            try refusals.note { () throws(ObjectStoreError) in try writeMetadata(target) }
        } else {
            pages[MetadataPage.name] = nil
            metadataOffset = nil
        }
        try refusals.note { () throws(ObjectStoreError) in try writeOffsets(target) }
        try refusals.note { () throws(ObjectStoreError) in try writeGroups(target) }
        try refusals.note { () throws(ObjectStoreError) in
            let sections = ShareGroupsPage.sections(of: target.broker, in: target.image)
            try write(sections, as: ShareGroupsPage.prefix, target)
        }
        try refusals.note { () throws(ObjectStoreError) in try writeSchemas(target) }
        try refusals.check()
    }

    /// What a round of writes works with.
    struct Target {
        let catalog: MetadataBackup
        let tier: Tier
        let history: HistoryCheck
        let broker: BrokerCore
        let image: MetadataImage
    }

    private mutating func writeMetadata(_ target: Target) throws(ObjectStoreError) {
        let image = target.image
        guard image.offset != metadataOffset else { return }
        let isNew = try write(
            MetadataPage.name, MetadataPage.contents(image), target,
            version: [Int64(image.epoch.rawValue), image.offset.rawValue])
        metadataOffset = image.offset
        // A copy of the disks from before this change can now tell that it is one.
        if isNew { target.history.renewMark() }
    }

    private mutating func writeRetention(_ target: Target) throws(ObjectStoreError) {
        let broker = target.broker
        guard broker.configuration.roles.isBroker else { return }
        let layers = target.image.layers(
            ofBroker: broker.nodeID, given: broker.configuration.layers.given)
        try write(
            "\(RetentionDefaults.prefix)\(broker.nodeID)", RetentionDefaults(layers).contents,
            target)
    }

    private mutating func writeOffsets(_ target: Target) throws(ObjectStoreError) {
        let replicas = target.broker.replicas.inUse.filter {
            !TopicName.isInternal($0.partition.topic) && !$0.awaitsReplay
        }
        let rows = replicas.sorted { $0.partition < $1.partition }.map { replica in
            let status = replica.status
            return OffsetsPage.Row(
                topicID: replica.topicID, partition: replica.partition.partition.rawValue,
                start: status.startOffset, end: status.highWatermark)
        }
        guard !rows.isEmpty else { return }
        try write(
            "\(OffsetsPage.prefix)\(target.broker.nodeID)", OffsetsPage.contents(rows), target)
    }

    private mutating func writeSchemas(_ target: Target) throws(ObjectStoreError) {
        let broker = target.broker
        let image = target.image
        guard let topic = image.topics[SchemasTopic.name], topic.partitions.count == 1,
            topic.partitions[0].leader == broker.nodeID,
            let replica = broker.replica(of: topic.id, 0),
            replica.hasTakenOver(since: topic.partitions[0].leaderEpoch),
            replica.configuration.cleanupPolicy == .compact
        else {
            broker.alerts.clear(Self.tooManySchemas.kind, subject: Self.tooManySchemas.subject)
            return schemas = nil
        }
        guard schemas?.topicID != topic.id || schemas?.end != replica.status.highWatermark,
            let page = try? SchemasPage(of: replica)
        else { return }
        guard !page.isTooLarge else {
            broker.alerts.raise(Self.tooManySchemas)
            return schemas = (topic.id, page.end)
        }
        broker.alerts.clear(Self.tooManySchemas.kind, subject: Self.tooManySchemas.subject)
        // A later leader, also of a topic that was created again, has a later image.
        try write(
            SchemasPage.name, page.contents, target,
            version: [image.offset.rawValue, page.end.rawValue])
        if pages[SchemasPage.name] != nil { schemas = (topic.id, page.end) }
    }

    private mutating func writeGroups(_ target: Target) throws(ObjectStoreError) {
        let sections: [GroupsPage.Section] = target.broker.groups.all.compactMap { partition in
            let epoch: LeaderEpoch = partition.replica.status.leaderEpoch
            return (try? partition.positions()).map {
                GroupsPage.Section(
                    partition: partition.replica.partition.partition.rawValue,
                    epoch: epoch.rawValue, positions: $0)
            }
        }
        try write(sections, as: GroupsPage.brokerPrefix, target)
    }

    /// Until the new leader of a partition writes, this broker's page is the only one with its groups.
    private mutating func write(
        _ sections: [GroupsPage.Section], as prefix: String, _ target: Target
    ) throws(ObjectStoreError) {
        let page = "\(prefix)\(target.broker.nodeID)"
        guard !sections.isEmpty || served[page] != nil else { return }
        let sections = sections.sorted { $0.partition < $1.partition }
        let partitions = sections.map(\.partition)
        if partitions != served[page] || handedOver[page]?.isEmpty == false {
            let stored = try target.catalog.read(prefix, GroupsPage.sections)
            let own = stored.versions.firstIndex { $0.page == page }.map { stored.contents[$0] }
            handedOver[page] = own?.filter { old in
                !partitions.contains(old.partition)
                    && !stored.contents.joined().contains {
                        $0.partition == old.partition && $0.epoch > old.epoch
                    }
            }
            served[page] = partitions
        }
        try write(page, GroupsPage.contents(sections + handedOver[page, default: []]), target)
    }

    /// Writes a page unless the store has these contents.
    ///
    /// A page that passes from leader to leader has a `version` that begins with the leader's epoch.
    ///
    /// - Returns: whether it was written.
    @discardableResult
    private mutating func write(
        _ page: String, _ contents: consuming ByteBuffer, _ target: Target, version: [Int64]? = nil
    ) throws(ObjectStoreError) -> Bool {
        var hasher = Hasher()
        hasher.combine(version?.first)
        unsafe contents.bytes.withUnsafeBytes { unsafe hasher.combine(bytes: $0) }
        let digest = hasher.finalize()
        guard !target.broker.isStopping, pages[page]?.digest != digest else { return false }
        // A write that fails may have stored its object all the same.
        let known = pages.removeValue(forKey: page)?.keys
        count += 1
        let id = target.tier.newID()
        let keys = try target.catalog.write(
            page, version: version ?? [target.image.offset.rawValue, count], as: id, contents.bytes,
            known: version == nil ? known : nil)
        // A broker that is still catching up with the metadata writes a version that does not count.
        guard keys?.last?.hasSuffix("\(id)") != false else { return false }
        pages[page] = Written(digest: digest, keys: keys)
        return true
    }
}
