import Bytes
package import ClusterBroker
import ClusterController
import ClusterCoordination
import ClusterGroups
package import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaMessages
package import KafkaProtocol
package import LogEngine
import LogTier
import ObjectStorage
package import Syscalls

/// Restores a lost cluster into a new one-broker cluster, from the metadata backup and manifests in the object store (TI6).
///
/// It recreates the metadata, the schemas and the group offsets. Segments are not copied: each partition gets a new
/// manifest that refers to the old cluster's objects, and a leader epoch above the stored ones. Diskless partitions
/// also get what the write-ahead logs have (``StoredWals``), and the children of a rescaling what only their parents have
/// uploaded (``ParentCopies``).
package struct ClusterRestorer {
    private let broker: LocalBroker
    private let tier: Tier

    /// The broker is new, alone, has the object store, and has no threads.
    package init(on broker: LocalBroker) {
        guard let service = broker.service(TieringService.self) else {
            preconditionFailure("there is an object store")
        }
        self.broker = broker
        tier = service.tier
    }

    /// Creates the topics with one replica on the broker, their settings, ACLs, quotas, schemas and the offsets of groups.
    ///
    /// No object of the other cluster is changed.
    ///
    /// - Returns: the offset in the metadata log at which all is in force, the partitions whose open transactions
    ///   were aborted, and the keys of the segments that it needed and could not read.
    package func restore(_ stored: StoredCluster, now: Timestamp) throws(ClusterError) -> (
        offset: Offset, aborted: [TopicPartition], damaged: [String]
    ) {
        let name = try broker.controller.nameTier(now: now).value
        let markers: Uuid = tier.newID()
        let spans: [PartitionKey: [WalSpan]]
        do throws(ObjectStoreError) {
            spans = try stored.wals.copy(to: name, in: tier.store, abortingIn: markers, now: now)
        } catch {
            throw .storage("the write-ahead logs cannot be copied: \(error.reason)")
        }
        var rest = try records(of: stored, as: name, spans, now: now)[...]
        var offset = try broker.controller.decideInPieces(now: now) { draft in
            while draft.room > 0, let record = rest.popFirst() { draft.add(record) }
            return !rest.isEmpty
        }
        if !stored.hasImpliedValues, broker.image.clusterVersion >= ImpliedValues.clusterLevel {
            offset = try broker.controller.decide(now: now) { $0.implyStoredValues() }.offset
        }
        if !stored.shareStarts.isEmpty {
            _ = try broker.topicCreator.createAutomatically(TopicName.shareGroupState, now: now)
        }
        if !stored.positions.isEmpty || !stored.shareStarts.isEmpty {
            _ = try broker.topicCreator.createAutomatically(TopicName.consumerOffsets, now: now)
        }
        while broker.syncs.runRound() {}
        if let replica = broker.replicas.all.first(where: { !$0.status.isOnline }) {
            throw .storage("the log of \(replica.partition) cannot be created")
        }
        if let schemas = stored.schemas, !stored.staysDiskless(SchemasTopic.name),
            let replica = broker.replica(of: schemas.topicID, 0)
        {
            if schemas.maxBatchBytes > replica.configuration.maxMessageBytes {
                offset = try allowSchemas(ofBytes: schemas.maxBatchBytes, now: now)
            }
            do throws(ReplicaError) {
                try schemas.restore(to: replica, now: now)
            } catch {
                throw .storage("the schemas cannot be stored: \(error)")
            }
            while broker.syncs.runRound() {}
        }
        let damaged: [String] = try restoreCopies(of: stored, now: now)
        let ends = Dictionary(
            uniqueKeysWithValues: stored.partitions.map { ($0.name, $0.stored.upperBound) })
        for position in stored.positions {
            guard let end = ends[position.partition] else { continue }
            try restore(position, upTo: end, now: now)
        }
        for (group, positions) in Dictionary(grouping: stored.shareStarts, by: \.group) {
            let starts = positions.compactMap { start in
                ends[start.partition].map {
                    (start.partition, min(start.committed.offset, $0.rawValue))
                }
            }
            try ShareGroupsPage.restore(group, at: starts, on: broker, now: now)
        }
        return (
            offset, stored.partitions.filter { spans[$0.key]?.last?.wal == markers }.map(\.name),
            damaged
        )
    }

    private func restoreCopies(of stored: StoredCluster, now: Timestamp) throws(ClusterError)
        -> [String]
    {
        var damaged: Set<String> = []
        for child in stored.partitions where !child.copies.isEmpty {
            let index: Int32 = child.name.partition.rawValue
            guard let topic = stored.image.topics[child.name.topic],
                let hash = topic.keyFilter(of: 0)?.partitioner,
                let step = topic.scaling?.steps.first(where: { $0.children ~= index }),
                let replica = broker.replica(of: topic.id, index)
            else { throw .storage("the log of \(child.name) cannot be created") }
            let keyFilter: PartitionKeyFilter = PartitionKeyFilter(
                hash, partition: index, of: Int(step.children.upperBound))
            for copies in child.copies {
                do throws(TierFailure) {
                    damaged.formUnion(try copies.restore(to: replica, keeping: keyFilter, now: now))
                } catch {
                    throw .storage("the keys of \(child.name) cannot be copied: \(error.reason)")
                }
            }
            while broker.syncs.runRound() {}
        }
        return damaged.sorted()
    }

    /// Raises `max.message.bytes` of `_schemas`: its records may have been compressed, or older than its limit.
    private func allowSchemas(ofBytes count: Int, now: Timestamp) throws(ClusterError) -> Offset {
        let limit = ConfigRecord(
            .topic(SchemasTopic.name), name: "max.message.bytes", value: "\(count)")
        let decision = try broker.controller.decide(now: now) { $0.add(.config(limit)) }
        while broker.syncs.runRound() {}
        return decision.offset
    }

    private func records(
        of stored: StoredCluster, as name: String, _ spans: [PartitionKey: [WalSpan]],
        now: Timestamp
    ) throws(ClusterError) -> [MetadataRecord] {
        let producers: ProducerIdsRecord = .init(
            nextProducerId: stored.image.unusedProducerID(now: now))
        var records: [MetadataRecord] = [
            .featureLevel(
                .init(name: SupportedFeature.tierVersion, level: SupportedFeature.newestTierVersion)
            ),
            .producerIDs(producers),
        ]
        records += stored.usedFeatures(with: broker.configuration.layers).map {
            .featureLevel(.init(name: $0.name, level: $0.level))
        }
        stored.image.forEachRecord { record in
            switch record {
            case .lakeTable, .partition, .producerIDs, .jobTraps: return
            case .topic(let topic) where TopicName.isInternal(topic.name): return
            case .config(let config) where TopicName.isInternal(config.resourceName): return
            case .config(let config) where config.name == TopicState.closingName: return
            case .config(let config)
            where config.resourceName == SchemasTopic.name
                && ImpliedValues.setting(of: config.name) == TopicSettings.disklessName
                && stored.movesSchemasToDisk:
                // The restore can append the metadata backup's schemas only to a log that needs no replay.
                records.append(
                    .config(
                        ConfigRecord(
                            .topic(SchemasTopic.name),
                            name: ImpliedValues.name(
                                for: "remote.storage.enable", at: broker.image.clusterVersion),
                            value: config.value)))
            case .accessControlEntry(var entry) where !broker.image.usesOwnRecords:
                entry.isAwake = false
                records.append(.accessControlEntry(entry))
            default: records.append(record)
            }
        }
        records += Self.inheritedTables(of: stored.image)
        // The registry may have given ids after the last metadata backup.
        records.append(SchemasTopic.loss(after: stored.image))
        let kept = stored.keptRetention(beside: broker.configuration.layers.given)
        for topic in kept.keys.sorted() {
            for (name, value) in kept[topic, default: [:]].sorted(by: { $0.key < $1.key }) {
                let implied: String = ImpliedValues.name(for: name, at: broker.image.clusterVersion)
                records.append(.config(ConfigRecord(.topic(topic), name: implied, value: value)))
            }
        }
        let epoch = DeclaredRestore.epoch(after: stored.image, now: now)
        records += Self.sealedWals(of: spans.values.joined())
        for partition in stored.partitions {
            records.append(
                .partition(
                    try record(
                        of: partition, in: stored, as: name, epoch, spans[partition.key] ?? [])))
        }
        // It comes last: only a whole restore allows the sweep of the old cluster's objects.
        let origin = ConfigRecord(.cluster, name: TierHistory.originKey, value: stored.name)
        return records + [.config(origin)]
    }

    private static func sealedWals(of spans: some Sequence<WalSpan>) -> [MetadataRecord] {
        Dictionary(grouping: spans, by: \.wal).map { id, spans in
            let record: WalRecord = .init(
                walId: id, brokerId: -1, isOpen: false, seal: spans.compactMap(\.end).max() ?? 0)
            return .wal(record)
        }
    }

    /// Marks the lake tables as inherited: the old cluster may still write to them, so each topic starts a new table.
    private static func inheritedTables(of image: MetadataImage) -> [MetadataRecord] {
        var names: Set<String> = []
        return image.lakeTables.all.map { table in
            var table = table
            table.state = .inherited
            table.takeSuffix { image.topics[$0] != nil || !names.insert($0).inserted }
            return .lakeTable(LakeTableRecord(table))
        }
    }

    private func record(
        of partition: StoredCluster.Partition, in old: StoredCluster, as name: String,
        _ epoch: LeaderEpoch, _ spans: [WalSpan]
    ) throws(ClusterError) -> PartitionRecord {
        let nodeID = broker.nodeID
        let image = broker.image
        let topic = partition.objects.folder.topicID
        let index = partition.name.partition
        // A manifest can be newer than the metadata backup.
        let uploaded = max(partition.pointer?.lastEpoch ?? .none, spans.last?.epoch ?? .none)
        var new = PartitionImage(
            replicas: [nodeID], isr: [nodeID], leader: nodeID,
            leaderEpoch: max(epoch, LeaderEpoch(rawValue: uploaded.rawValue + 1)),
            partitionEpoch: 0,
            directories: [image.directoryOfNewReplica(on: nodeID)])
        if image.usesOwnRecords {
            new.lossCount =
                (old.image.topics[topic]?.anyPartition(index.rawValue)?.lossCount ?? 0) + 1
        }
        if old.staysDiskless(partition.name.topic) {
            new.leader = -1
            new.diskless = DisklessImage(spans: spans)
        }
        if let pointer = partition.pointer {
            do throws(ObjectStoreError) {
                new.tier = try tier.log(of: topic, index, in: name).inherit(
                    pointer, of: old.name)
            } catch {
                throw .storage(
                    "the manifest of \(partition.name) cannot be copied: \(error.reason)")
            }
        }
        return PartitionRecord(new, index: index.rawValue, topic: topic)
    }

    /// Commits a group's offset, capped at `end` so that the group does not skip the new records written from there on.
    private func restore(
        _ position: GroupPosition, upTo end: Offset, now: Timestamp
    ) throws(ClusterError) {
        var committed = CommittedOffset(
            offset: min(position.committed.offset, end.rawValue), commitTimestamp: now)
        committed.metadata = position.committed.metadata
        committed.topicID = position.committed.topicID
        var request = CommitRequest()
        request.offsets = [(position.partition, committed)]
        do throws(GroupError) {
            let refusals = try broker.groups.partition(of: position.group, in: broker.image)
                .commit(request, for: position.group, now: broker.core.clock(), wallTime: now)
            if let refusal = refusals.value[0] { throw refusal }
        } catch {
            throw .storage("the offsets of group \(position.group) cannot be stored: \(error)")
        }
    }
}

extension StoredCluster {
    /// A backup has no feature levels, but from that of implied values on, each topic that needs them has them.
    fileprivate var hasImpliedValues: Bool {
        image.topics.all.contains { topic in
            image.storedOverrides(of: .topic(topic.name)).keys.contains {
                $0.hasPrefix(ImpliedValues.prefix)
            }
        }
    }

    /// The features that its topics, tables and groups need; the metadata backup itself has none.
    fileprivate func usedFeatures(with layers: BrokerLayers) -> [(name: String, level: Int16)] {
        var levels: [String: Int16] = [:]
        for table in image.lakeTables.all {
            levels.merge(
                [SupportedFeature.lakeVersion: table.pointer.shape.isUpsert ? 2 : 1],
                uniquingKeysWith: max)
        }
        for overrides in image.topics.all.map({ image.overrides(of: .topic($0.name)) })
        where !overrides.isEmpty {
            let used: [RequiredLevel] = RequiredLevel.all(
                of: TopicConfiguration(overrides: overrides, broker: layers))
            levels.merge(used.map { ($0.name, $0.level) }, uniquingKeysWith: max)
        }
        if !shareStarts.isEmpty { levels[SupportedFeature.shareVersion] = 1 }
        return levels.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }
}
