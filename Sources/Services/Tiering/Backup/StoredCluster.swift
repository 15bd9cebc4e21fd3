package import ClusterGroups
import ClusterMetadata
import Configuration
package import KafkaProtocol
package import LogEngine
package import LogTier
package import ObjectStorage
package import Syscalls

/// What the object store knows of a cluster: its metadata backup, and the manifests that came after it.
package struct StoredCluster: Sendable {
    /// An object that cannot be read, and the offsets that depend on it.
    package struct Loss: Sendable {
        package let key: String
        package let offsets: Range<Offset>
        package let state: String

        package init(key: String, offsets: Range<Offset>, state: String) {
            self.key = key
            self.offsets = offsets
            self.state = state
        }
    }

    /// A partition of a topic.
    package struct Partition: Sendable {
        package let name: TopicPartition
        package let objects: TierObjects
        let isDiskless: Bool
        /// Nil if the object store has nothing of it.
        package fileprivate(set) var pointer: TierPointer?
        /// Where the partition began and ended when its brokers last wrote to the metadata backup.
        fileprivate let known: (start: Offset, end: Offset)

        /// The metadata backup itself has the records before this offset; it has only those of `_schemas`.
        fileprivate let cataloged: Offset
        /// What the write-ahead logs have behind the tier, once they were read.
        fileprivate var tail: WalTail?
        /// The copies of a rescaling that the tier has only in the parent, or in an earlier ancestor, oldest first.
        fileprivate(set) var copies: [ParentCopies] = []

        var key: PartitionKey {
            PartitionKey(topic: objects.folder.topicID, partition: name.partition.rawValue)
        }

        /// The offsets in segments and in the metadata backup.
        package var tiered: Range<Offset> {
            let segments = pointer.map { $0.startOffset..<$0.endOffset } ?? .zero ..< .zero
            return segments.lowerBound..<max(segments.upperBound, cataloged)
        }

        /// The offsets in the object store.
        package var stored: Range<Offset> {
            let end: Offset = max(
                tiered.upperBound, tail?.end ?? .zero, copies.last?.offsets.upperBound ?? .zero)
            return min(max(tiered.lowerBound, tail?.start ?? .zero), end)..<end
        }

        /// Whether write-ahead logs have records of it that the tier lacks.
        package var hasTail: Bool { tail != nil }

        /// Whether it is diskless, and has acknowledged records that the write-ahead logs, once read, do not give.
        package var hasLostRecords: Bool { isDiskless && !missing.isEmpty }

        /// Whether only the metadata backup has some of its records.
        var needsBackup: Bool { cataloged > max(pointer?.endOffset ?? .zero, tail?.end ?? .zero) }

        /// The offsets that are known to have been acknowledged, and that the store lacks; later ones may have existed too.
        package var missing: Range<Offset> {
            let start = max(stored.upperBound, known.start)
            let logged: Offset = tail?.behindGap.last?.entry.offsets.upperBound ?? .zero
            return start..<max(start, known.end, logged)
        }
    }

    /// Its ``MetadataImage/tierName``.
    package let name: String
    let image: MetadataImage
    /// In the order of their names.
    package private(set) var partitions: [Partition] = []
    package let positions: [GroupPosition]
    /// The start offsets of share groups.
    package let shareStarts: [GroupPosition]
    let schemas: SchemasPage?
    /// What the settings of each broker said of retention.
    let retention: [(node: Int32, defaults: RetentionDefaults)]
    /// When the last page was stored.
    package let modified: Timestamp
    /// The keys of damaged pages, in whose place older ones were read.
    package let damagedPages: [String]

    /// Empty until ``readWals(in:)``.
    package private(set) var wals: StoredWals = StoredWals()

    /// Whether a backup or copy has used the name too.
    let isShared: Bool

    /// A manifest becomes valid within this time, unless the controller is away.
    private static let proposalMs: Int64 = 3_600_000

    /// Reads the store, and changes nothing.
    ///
    /// A restore makes new internal topics, so only a check of the objects asks for `internalTopics`.
    package init(_ name: String, in store: any ObjectStore, internalTopics: Bool = false)
        throws(ObjectStoreError)
    {
        let catalog = MetadataBackup(of: name, in: store)
        let metadata = try catalog.read(MetadataPage.name) { MetadataPage.image(in: $0, of: name) }
        let groups = try catalog.read(GroupsPage.prefix, GroupsPage.positions)
        let committed = try catalog.read(GroupsPage.brokerPrefix, GroupsPage.sections)
        let shares = try catalog.read(ShareGroupsPage.prefix, GroupsPage.sections)
        let retention = try catalog.read(RetentionDefaults.prefix) { RetentionDefaults($0) }
        let offsets = try catalog.read(OffsetsPage.prefix, OffsetsPage.rows)
        let schemas = try catalog.read(SchemasPage.name) { SchemasPage($0) }
        guard let image = metadata.contents.first else {
            throw .damaged("the catalog of cluster \(name) has no metadata that can be read")
        }
        isShared = try catalog.versions(of: MetadataBackup.marks).contains(
            where: \.isMarkOfLaterHistory)
        self.name = name
        self.image = image
        self.schemas = schemas.contents.first { image.topics[$0.topicID] != nil }
        self.retention = zip(retention.versions, retention.contents).map { version, defaults in
            (Int32(version.page.dropFirst(RetentionDefaults.prefix.count)) ?? -1, defaults)
        }
        let single = zip(groups.versions, groups.contents).map { version, positions in
            GroupsPage.Section(
                partition: Int32(version.page.dropFirst(GroupsPage.prefix.count)) ?? -1,
                epoch: Int32(clamping: version.numbers.first ?? 0), positions: positions)
        }
        // In one epoch a broker's page is newer than that of the partition.
        positions = Self.positions(in: single + committed.contents.joined(), of: image)
        // Pages have different ages, so a name may be in both.
        let consumers = Set(positions.map(\.group))
        shareStarts = Self.positions(in: Array(shares.contents.joined()), of: image).filter {
            !consumers.contains($0.group)
        }
        modified = max(
            metadata.modified, groups.modified, committed.modified, offsets.modified,
            shares.modified)
        damagedPages =
            metadata.damaged + groups.damaged + committed.damaged + offsets.damaged
            + retention.damaged + schemas.damaged + shares.damaged
        let rows = Dictionary(grouping: offsets.contents.joined(), by: \.topicID)
        let since = Timestamp(rawValue: metadata.modified.rawValue - Self.proposalMs)
        for topic in image.topics.all.sorted(by: { $0.name < $1.name })
        where !topic.isInternal || internalTopics && topic.isDiskless {
            try add(topic, rows[topic.id] ?? [], manifestsSince: since, in: store)
        }
        findCopies()
    }

    /// Finds for each child of a rescaling what its ancestors have uploaded of its copies, and it has not.
    private mutating func findCopies() {
        for (place, child) in partitions.enumerated() where !child.isDiskless {
            guard let scaling = image.topics[child.name.topic]?.scaling else { continue }
            let own: Int32 = child.name.partition.rawValue
            var (index, next) = (own, child.tiered.upperBound)
            partitions[place].copies = []
            while let (parent, copiedEnd) = scaling.origin(of: index) {
                index = parent
                // The partitions of a topic follow each other by number.
                let ancestor: Partition = partitions[place - Int(own - parent)]
                let end: Offset = min(ancestor.tiered.upperBound, Offset(rawValue: copiedEnd))
                guard let pointer = ancestor.pointer, next < end else { continue }
                partitions[place].copies.append(
                    ParentCopies(objects: ancestor.objects, pointer: pointer, offsets: next..<end))
                next = end
            }
        }
    }

    /// What the last of the newest sections of each partition have for the topics of an image.
    private static func positions(in sections: [GroupsPage.Section], of image: MetadataImage)
        -> [GroupPosition]
    {
        var newest: [Int32: GroupsPage.Section] = [:]
        for section in sections where section.epoch >= newest[section.partition]?.epoch ?? .min {
            newest[section.partition] = section
        }
        return newest.values.flatMap(\.positions).sorted(by: GroupPosition.isInOrder).filter {
            position in
            image.topics[position.partition.topic].map { position.committed.isOf(topic: $0.id) }
                ?? false
        }
    }

    private mutating func add(
        _ topic: TopicImage, _ rows: [OffsetsPage.Row], manifestsSince time: Timestamp,
        in store: any ObjectStore
    ) throws(ObjectStoreError) {
        let configuration = TopicConfiguration(overrides: image.overrides(of: .topic(topic.name)))
        let known = Dictionary(rows.map { ($0.partition, (start: $0.start, end: $0.end)) }) {
            (max($0.start, $1.start), max($0.end, $1.end))
        }
        for (number, partition) in topic.allPartitions.enumerated() {
            let index = PartitionIndex(rawValue: Int32(number))
            let objects = TierObjects(
                in: TierFolder(cluster: name, topicID: topic.id, partition: index),
                of: store)
            let offsets = known[index.rawValue] ?? (.zero, .zero)
            // Another history may have continued the tier, and the write-ahead logs would not fit its records.
            let pointer =
                configuration.copiesToTier && !(isShared && topic.isDiskless)
                ? try objects.furthest(after: partition.tier, since: time, isShared: isShared)
                : partition.tier
            partitions.append(
                Partition(
                    name: TopicPartition(topic: topic.name, partition: index), objects: objects,
                    isDiskless: topic.isDiskless,
                    pointer: pointer?.moved(to: offsets.start), known: offsets,
                    cataloged: schemas.flatMap {
                        $0.topicID == topic.id && number == 0 ? $0.end : nil
                    } ?? .zero))
        }
    }

    /// Adds the records of diskless topics that only write-ahead logs have.
    package mutating func readWals(in store: any ObjectStore) throws(ObjectStoreError) {
        wals = try StoredWals(of: self, in: RecheckingStore(store))
        for index in partitions.indices {
            partitions[index].tail = wals.tails[partitions[index].key]
        }
    }

    /// Whether it has diskless topics.
    package var usesWals: Bool { image.topics.all.contains(where: \.isDiskless) }

    /// Whether the offsets of groups were in a diskless topic.
    package var hadDisklessOffsets: Bool {
        image.topics[TopicName.consumerOffsets]?.isDiskless == true
    }

    /// Whether a diskless `_schemas` must become a classic topic, because its write-ahead logs lack schemas of the metadata backup.
    package var movesSchemasToDisk: Bool {
        image.topics[SchemasTopic.name]?.isDiskless == true
            && partitions.contains(where: \.needsBackup)
    }

    /// Whether a topic is diskless after a restore.
    func staysDiskless(_ topic: String) -> Bool {
        image.topics[topic]?.isDiskless == true
            && !(topic == SchemasTopic.name && movesSchemasToDisk)
    }

    /// Goes back to an earlier manifest, or to none, where the valid one is damaged or gone.
    ///
    /// - Returns: those partitions.
    package mutating func replaceLostManifests() throws(ObjectStoreError) -> [TopicPartition] {
        var replaced: [TopicPartition] = []
        for (index, partition) in partitions.enumerated() {
            guard let pointer = partition.pointer else { continue }
            do throws(ObjectStoreError) {
                _ = try partition.objects.manifest(pointer)
            } catch {
                guard error.isLoss else { throw error }
                let earlier = try partition.objects.furthest(
                    after: nil, since: Timestamp(rawValue: 0))
                partitions[index].pointer = earlier?.moved(to: pointer.startOffset)
                replaced.append(partition.name)
            }
        }
        findCopies()
        return replaced
    }
}
