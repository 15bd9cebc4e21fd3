package import Bytes
import KafkaMessages
import KafkaProtocol
import LogEngine
package import Security

extension MetadataImage {
    /// The records that make this image from nothing, in an order in which they can be replayed:
    /// what a snapshot holds.
    package func forEachRecord<Failure: Error>(
        _ body: (MetadataRecord) throws(Failure) -> Void
    ) throws(Failure) {
        for (name, level) in features.sorted(by: { $0.key < $1.key }) {
            try body(.featureLevel(.init(name: name, level: level, birth: birth)))
        }
        for broker in brokers.values.sorted(by: { $0.id < $1.id }) {
            try body(.registerBroker(withLastUnfenced(RegisterBrokerRecord(broker))))
        }
        for record in formerServices { try body(record) }
        for controller in controllers.values.sorted(by: { $0.id < $1.id }) {
            try body(.registerController(RegisterControllerRecord(controller)))
        }
        for topic in topics.all.sorted(by: { $0.id < $1.id }) {
            try body(.topic(TopicRecord(name: topic.name, id: topic.id)))
            for (index, partition) in topic.allPartitions.enumerated() {
                try body(
                    .partition(PartitionRecord(partition, index: Int32(index), topic: topic.id)))
            }
        }
        for resource in configs.keys.sorted() {
            for (name, value) in storedOverrides(of: resource).sorted(by: { $0.key < $1.key }) {
                try body(.config(ConfigRecord(resource, name: name, value: value)))
            }
        }
        for entity in quotas.entities {
            for (key, bound) in quotas.values(of: entity).sorted(by: { $0.key < $1.key }) {
                try body(.clientQuota(ClientQuotaRecord(entity, key: key, bound: bound)))
            }
        }
        if nextProducerID > 0 {
            let record: ProducerIdsRecord = .init(nextProducerId: nextProducerID)
            try body(.producerIDs(record))
        }
        for (id, acl) in acls.sorted {
            try body(.accessControlEntry(AccessControlEntryRecord(acl, id: id)))
        }
        for table in lakeTables.all { try body(.lakeTable(LakeTableRecord(table))) }
        for wal in sortedWals { try body(wal.record) }
        for (topic, traps) in jobTraps.sorted(by: { $0.key < $1.key }) {
            try body(.jobTraps(JobTrapsRecord(traps, of: topic)))
        }
        for record in kept.sorted { try body(record) }
    }
}

// MARK: - Records from values

extension FeatureLevelRecord {
    package init(name: String, level: Int16) {
        self.init()
        self.name = name
        featureLevel = level
    }
}

extension RegisterBrokerRecord {
    package init(_ broker: BrokerImage) {
        self.init()
        brokerId = broker.id
        incarnationId = broker.incarnation
        brokerEpoch = broker.epoch
        endPoints = broker.endpoints.map(EndPoints.init)
        features = broker.features.map(Features.init)
        rack = broker.rack
        relayPorts = "\(broker.relayPorts)"
        settings = broker.settings.lines
        fenced = broker.isFenced
        inControlledShutdown = broker.isInControlledShutdown
        heldOut = broker.heldOut?.rawValue ?? 0
        logDirs = broker.directories
        cordonedLogDirs = broker.cordonedDirectories.isEmpty ? nil : broker.cordonedDirectories
    }
}

extension TopicRecord {
    package init(name: String, id: Uuid) {
        self.init()
        self.name = name
        topicId = id
    }
}

extension PartitionRecord {
    package init(_ partition: PartitionImage, index: Int32, topic: Uuid) {
        self.init()
        partitionId = index
        topicId = topic
        replicas = partition.replicas
        isr = partition.isr
        removingReplicas = partition.removing
        addingReplicas = partition.adding
        leader = partition.leader
        leaderRecoveryState = partition.leaderRecoveryState
        leaderEpoch = partition.leaderEpoch.rawValue
        partitionEpoch = partition.partitionEpoch
        directories = partition.directories
        if !partition.eligibleLeaderReplicas.isEmpty {
            eligibleLeaderReplicas = partition.eligibleLeaderReplicas
        }
        if !partition.lastKnownEligibleLeaders.isEmpty {
            lastKnownElr = partition.lastKnownEligibleLeaders
        }
        formerMembers = partition.formerMembers
        uncleanEpoch = partition.uncleanEpoch.rawValue
        lossCount = partition.lossCount
        disputedLeader = partition.disputedLeader
        missingDirs = partition.missingDirectories
        tierPointer = partition.tier?.bytes
        diskless = partition.diskless?.bytes
        openedEpoch = partition.openedEpoch.rawValue
        hasLeaderAcks = partition.hasLeaderAcks
    }
}

extension PartitionChangeRecord {
    /// The change that gives a partition another leader, and with it another leader epoch.
    init(leader: Int32, of index: Int32, topic: Uuid) {
        self.init()
        partitionId = index
        topicId = topic
        self.leader = leader
    }
}

extension ConfigRecord {
    /// The value of a config; nil takes it back.
    package init(_ resource: ConfigResource, name: String, value: String?) {
        self.init()
        resourceType = resource.kind.rawValue
        resourceName = resource.name
        self.name = name
        self.value = value
    }
}

extension AccessControlEntryRecord {
    package init(_ acl: Acl, id: Uuid) {
        self.init()
        self.id = id
        resourceType = acl.pattern.type.rawValue
        resourceName = acl.pattern.name
        patternType = acl.pattern.kind.rawValue
        principal = acl.principal
        host = acl.host
        operation = acl.operation.rawValue
        permissionType = acl.permission.rawValue
        isAwake = acl.permission == .allow && acl.canBeDormant && !acl.isDormant
        isDormant = acl.permission == .allow && acl.isDormant && acl.isNetworkOfKafka(at: .max)
    }
}

extension Acl {
    /// Reads a record that was stored at that level; nil where it holds a number that this build does not know.
    init?(_ record: AccessControlEntryRecord, at metadataVersion: Int16) {
        guard let type = ResourceType(rawValue: record.resourceType),
            let kind = ResourcePattern.Kind(rawValue: record.patternType),
            let operation = AclOperation(rawValue: record.operation),
            let permission = Permission(rawValue: record.permissionType)
        else { return nil }
        self.init(
            ResourcePattern(type, record.resourceName, kind), principal: record.principal,
            host: record.host, operation, permission)
        let isAwake: Bool =
            record.isAwake || isNetworkOfKafka(at: metadataVersion) && !record.isDormant
        isDormant = permission == .allow && canBeDormant && !isAwake
    }
}

extension ClientQuotaRecord {
    /// The value of a quota; nil takes it back.
    package init(_ entity: QuotaEntity, key: String, bound: Double?) {
        self.init()
        self.entity = entity.parts.map { part in
            Entity(entityType: part.type, entityName: part.name)
        }
        self.key = key
        value = bound ?? 0
        remove = bound == nil
    }
}
