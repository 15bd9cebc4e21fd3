package import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Security

/// What a record changed, for those who must act on it.
package enum MetadataChange {
    case broker(Int32)
    case topic(Uuid)
    case topicRemoved(TopicImage)
    case config(ConfigResource)
    /// All that a transaction changed, in order.
    case several([MetadataChange])
    case nothing

    /// The topics that it removes.
    package var removedTopics: [TopicImage] {
        switch self {
        case .topicRemoved(let topic): [topic]
        case .several(let changes): changes.flatMap(\.removedTopics)
        default: []
        }
    }
}

extension MetadataImage {
    /// Replays one record.
    ///
    /// A record about something that is not there changes nothing: a log that was trimmed behind a
    /// snapshot may repeat what the snapshot holds. The records of a transaction are replayed when it ends.
    @discardableResult
    package mutating func apply(_ record: MetadataRecord) -> MetadataChange {
        switch record {
        case .beginTransaction: openTransaction = []
        case .abortTransaction: openTransaction = nil
        case .endTransaction:
            let records = openTransaction ?? []
            openTransaction = nil
            return .several(records.map { replay($0) })
        default:
            guard openTransaction != nil else { return replay(record) }
            openTransaction?.append(record)
        }
        return .nothing
    }

    private mutating func replay(_ record: MetadataRecord) -> MetadataChange {
        if record.changesTopics { topicsVersion = offset.rawValue + 1 }
        defer { noteService(after: record) }
        switch record {
        case .registerBroker(let record): return register(record)
        case .unregisterBroker(let record):
            brokers[record.brokerId] = nil
            return .broker(record.brokerId)
        case .fenceBroker(let record): return setFenced(record.id, epoch: record.epoch, true)
        case .unfenceBroker(let record): return setFenced(record.id, epoch: record.epoch, false)
        case .brokerRegistrationChange(let record): return change(record)
        case .topic(let record):
            var topic: TopicImage = TopicImage(name: record.name, id: record.topicId)
            topic.definition = TopicDefinition(overrides(of: .topic(record.name)))
            topics.set(topic)
            return .topic(record.topicId)
        case .partition(let record): return add(record)
        case .partitionChange(let record): return change(record)
        case .removeTopic(let record): return removeTopic(record.topicId)
        case .config(let record): return set(record)
        case .featureLevel(let record):
            features[record.name] = record.featureLevel == 0 ? nil : record.featureLevel
            birth = birth ?? ClusterIncarnation(record.birth)
            return .nothing
        case .clientQuota(let record):
            set(record)
            return .nothing
        case .producerIDs(let record):
            nextProducerID = record.nextProducerId
            return .nothing
        case .registerController(let record):
            controllers[record.controllerId] = ControllerImage(record)
            return .nothing
        case .unregisterController(let record): controllers[record.controllerId] = nil
        case .clearEligibleLeaders(let record): return clearEligibleLeaders(of: record.topicName)
        case .accessControlEntry(let entry): add(entry)
        case .removeAccessControlEntry(let entry):
            acls.set(entry.id, to: nil)
            kept[.accessControlEntry(entry.id)] = nil
        case .scramCredential, .removeScramCredential, .delegationToken, .removeDelegationToken,
            .zooKeeperMigration:
            kept.note(record)
        case .lakeTable(let record): lakeTables.set(record.tableId, to: LakeTable(record))
        case .removeLakeTable(let record): removeLakeTable(record.tableId)
        case .wal(let record): wals[record.walId] = WalImage(record)
        case .removeWal(let record): wals[record.walId] = nil
        case .jobTraps(let record):
            jobTraps[record.topicId] = record.traps.isEmpty ? nil : [JobTrap](record)
        case .noOp, .beginTransaction, .endTransaction, .abortTransaction: break
        }
        return .nothing
    }

    // MARK: Brokers

    private mutating func register(_ record: RegisterBrokerRecord) -> MetadataChange {
        brokers[record.brokerId] = BrokerImage(
            id: record.brokerId, incarnation: record.incarnationId, epoch: record.brokerEpoch,
            endpoints: record.endPoints.map { $0.endpoint },
            rack: record.rack, directories: record.logDirs,
            features: record.features.compactMap { $0.feature },
            isFenced: record.fenced, isInControlledShutdown: record.inControlledShutdown,
            cordonedDirectories: record.cordonedLogDirs ?? [],
            relayPorts: RelayPorts(record.relayPorts) ?? RelayPorts(),
            settings: RegisteredSettings(lines: record.settings))
        brokers[record.brokerId]?.heldOut = HoldReason(rawValue: record.heldOut)
        return .broker(record.brokerId)
    }

    private mutating func setFenced(_ id: Int32, epoch: Int64, _ isFenced: Bool) -> MetadataChange {
        guard brokers[id]?.epoch == epoch else { return .nothing }
        brokers[id]?.isFenced = isFenced
        return .broker(id)
    }

    /// In a change of a registration 1 fences, -1 unfences and 0 leaves it.
    private mutating func change(_ record: BrokerRegistrationChangeRecord) -> MetadataChange {
        guard brokers[record.brokerId]?.epoch == record.brokerEpoch else { return .nothing }
        if record.fenced != 0 { brokers[record.brokerId]?.isFenced = record.fenced == 1 }
        if record.heldOut != 0 || record.fenced == 1 {
            brokers[record.brokerId]?.heldOut = HoldReason(rawValue: record.heldOut)
        }
        if record.inControlledShutdown == 1 {
            brokers[record.brokerId]?.isInControlledShutdown = true
        }
        if !record.logDirs.isEmpty { brokers[record.brokerId]?.directories = record.logDirs }
        if let cordoned = record.cordonedLogDirs {
            brokers[record.brokerId]?.cordonedDirectories = cordoned
        }
        return .broker(record.brokerId)
    }

    // MARK: Topics

    private mutating func add(_ record: PartitionRecord) -> MetadataChange {
        let partition = PartitionImage(record)
        let isThere = topics.change(record.topicId) { topic in
            let index = Int(record.partitionId)
            if index < topic.allPartitions.count {
                topic.allPartitions[index] = partition
            } else {
                topic.allPartitions.append(partition)
            }
        }
        return isThere ? .topic(record.topicId) : .nothing
    }

    private mutating func change(_ record: PartitionChangeRecord) -> MetadataChange {
        let isThere = topics.change(record.topicId) { topic in
            guard topic.allPartitions.indices.contains(Int(record.partitionId)) else { return }
            topic.allPartitions[Int(record.partitionId)].apply(record)
        }
        return isThere ? .topic(record.topicId) : .nothing
    }

    /// Forgets who else could lead: in a topic, or in all for an empty name (KIP-966).
    private mutating func clearEligibleLeaders(of name: String) -> MetadataChange {
        let all = name.isEmpty ? topics.all.map(\.id).sorted() : topics[name].map { [$0.id] } ?? []
        for id in all {
            _ = topics.change(id) { topic in
                for index in topic.allPartitions.indices
                where topic.allPartitions[index].hasEligibleLeaders {
                    let record: PartitionChangeRecord = .init(
                        eligibleLeaderReplicas: [], lastKnownElr: [])
                    topic.allPartitions[index].apply(record)
                }
            }
        }
        return .several(all.map { .topic($0) })
    }

    private mutating func removeTopic(_ id: Uuid) -> MetadataChange {
        guard let topic = topics.remove(id) else { return .nothing }
        set([:], for: .topic(topic.name))
        jobTraps[id] = nil
        return .topicRemoved(topic)
    }

    private mutating func removeLakeTable(_ id: Uuid) {
        if let table = lakeTables[id], topics[table.topicID] == nil {
            jobTraps[table.topicID] = nil
        }
        lakeTables.set(id, to: nil)
    }

    private mutating func set(_ record: ConfigRecord) -> MetadataChange {
        guard let kind = ConfigResource.Kind(rawValue: record.resourceType) else { return .nothing }
        let resource = ConfigResource(kind, record.resourceName)
        let before: TopicImage? = kind == .topic ? topics[resource.name] : nil
        set(record.name, to: record.value, for: resource)
        guard let topic = before, topic.scaling != topics[topic.id]?.scaling else {
            return .config(resource)
        }
        // A rescaling that ends without its switch takes its children with it.
        if record.name == TopicState.attemptName, record.value == nil {
            _ = topics.change(topic.id) { $0.allPartitions.removeAll(from: topic.partitions.count) }
        }
        topicsVersion = offset.rawValue + 1
        return .several([.config(resource), .topic(topic.id)])
    }

    private mutating func set(_ record: ClientQuotaRecord) {
        let parts = record.entity.map { QuotaEntity.Part($0.entityType, $0.entityName) }
        guard let entity = try? QuotaEntity(parts) else {
            kept[.clientQuota(parts, key: record.key)] = record.remove ? nil : .clientQuota(record)
            return
        }
        quotas.set(record.key, of: entity, to: record.remove ? nil : record.value)
    }

    private mutating func add(_ record: AccessControlEntryRecord) {
        let acl = Acl(record, at: metadataVersion)
        acls.set(record.id, to: acl)
        kept[.accessControlEntry(record.id)] = acl == nil ? .accessControlEntry(record) : nil
    }
}

extension MetadataRecord {
    /// Whether it creates or deletes a topic, or gives it a partition.
    fileprivate var changesTopics: Bool {
        switch self {
        case .topic, .partition, .removeTopic: true
        default: false
        }
    }
}

extension PartitionImage {
    init(_ record: PartitionRecord) {
        // Equal lists share their memory.
        let isr = record.isr == record.replicas ? record.replicas : record.isr
        self.init(
            replicas: record.replicas, isr: isr, removing: record.removingReplicas,
            adding: record.addingReplicas, leader: record.leader,
            leaderEpoch: LeaderEpoch(rawValue: record.leaderEpoch),
            partitionEpoch: record.partitionEpoch,
            leaderRecoveryState: record.leaderRecoveryState, directories: record.directories,
            eligibleLeaderReplicas: record.eligibleLeaderReplicas ?? [],
            lastKnownEligibleLeaders: record.lastKnownElr ?? [],
            formerMembers: record.formerMembers,
            uncleanEpoch: LeaderEpoch(rawValue: record.uncleanEpoch), lossCount: record.lossCount,
            disputedLeader: record.disputedLeader, missingDirectories: record.missingDirs,
            tier: record.tierPointer.flatMap { TierPointer($0) })
        diskless = record.diskless.map { DisklessImage($0) }
        openedEpoch = LeaderEpoch(rawValue: record.openedEpoch)
        hasLeaderAcks = record.hasLeaderAcks
    }

    fileprivate var hasEligibleLeaders: Bool {
        !eligibleLeaderReplicas.isEmpty || !lastKnownEligibleLeaders.isEmpty
    }

    /// The leader of a change that leaves it as it is.
    static let sameLeader: Int32 = -2

    /// Each change raises the partition's epoch, one that names a leader the leader's too.
    mutating func apply(_ record: PartitionChangeRecord) {
        isr = record.isr ?? isr
        replicas = record.replicas ?? replicas
        if isr == replicas { isr = replicas }
        removing = record.removingReplicas ?? removing
        adding = record.addingReplicas ?? adding
        directories = record.directories ?? directories
        eligibleLeaderReplicas = record.eligibleLeaderReplicas ?? eligibleLeaderReplicas
        lastKnownEligibleLeaders = record.lastKnownElr ?? lastKnownEligibleLeaders
        formerMembers = record.formerMembers ?? formerMembers
        if record.uncleanEpoch >= 0 { uncleanEpoch = LeaderEpoch(rawValue: record.uncleanEpoch) }
        if record.openedEpoch >= 0 { openedEpoch = LeaderEpoch(rawValue: record.openedEpoch) }
        if record.lossCount >= 0 { lossCount = record.lossCount }
        if record.hasLeaderAcks >= 0 { hasLeaderAcks = record.hasLeaderAcks == 1 }
        if record.disputedLeader != Self.sameLeader { disputedLeader = record.disputedLeader }
        missingDirectories = record.missingDirs ?? missingDirectories
        if let pointer = record.tierPointer { tier = TierPointer(pointer) }
        if let bytes = record.diskless { diskless = DisklessImage(bytes) }
        if record.leaderRecoveryState >= 0 { leaderRecoveryState = record.leaderRecoveryState }
        if record.leader != Self.sameLeader {
            leader = record.leader
            leaderEpoch = LeaderEpoch(rawValue: leaderEpoch.rawValue + 1)
        }
        partitionEpoch += 1
    }
}
