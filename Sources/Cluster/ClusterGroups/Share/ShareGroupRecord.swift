import Bytes
import KafkaMessages

/// A change of a share group in `__consumer_offsets`; nil is a tombstone.
///
/// Where a key or a value has the fields of a consumer group's, that message reads and writes it.
package enum ShareGroupRecord: Sendable, Equatable {
    case roster(ConsumerGroupRecord)
    case partitions(SharedPartitions?)

    /// Writes key and value.
    ///
    /// - Returns: false for a tombstone, which has no value.
    func encode(of group: String, _ key: inout ByteWriter, _ value: inout ByteWriter) -> Bool {
        let (type, member, message) = parts
        key.write(type)
        if let member {
            let name: ConsumerGroupMemberMetadataKey = .init(groupId: group, memberId: member)
            name.encode(to: &key, version: 0)
        } else {
            let name: ConsumerGroupMetadataKey = .init(groupId: group)
            name.encode(to: &key, version: 0)
        }
        if let message { value.writeVersioned(message, version: 0) }
        return message != nil
    }

    private var parts: (type: Int16, member: String?, value: (any Message)?) {
        switch self {
        case .partitions(let partitions):
            return (ShareGroupStatePartitionMetadataKey.recordType, nil, partitions?.value)
        case .roster(.member(let id, let member)):
            return (ShareGroupMemberMetadataKey.recordType, id, member?.shareMetadataValue)
        case .roster(.assignment(let id, let member)):
            return (
                ShareGroupCurrentMemberAssignmentKey.recordType, id, member?.shareAssignmentValue
            )
        case .roster(.target(let id, let target)):
            return (ShareGroupTargetAssignmentMemberKey.recordType, id, target?.targetValue)
        case .roster(.epoch(let epoch, let hash)):
            let value: ShareGroupMetadataValue = .init(
                epoch: epoch ?? 0, metadataHash: Int64(bitPattern: hash))
            return (ShareGroupMetadataKey.recordType, nil, epoch == nil ? nil : value)
        case .roster(.assignmentEpoch(let epoch)):
            let value: ConsumerGroupTargetAssignmentMetadataValue = .init(
                assignmentEpoch: epoch ?? 0)
            return (
                ShareGroupTargetAssignmentMetadataKey.recordType, nil, epoch == nil ? nil : value
            )
        case .roster(.regularExpression): preconditionFailure("a share group has no patterns")
        }
    }
}

extension CoordinatorRecord {
    /// The types of the records of share groups.
    static var shareTypes: ClosedRange<Int16> {
        ShareGroupMemberMetadataKey.recordType...ShareGroupStatePartitionMetadataKey.recordType
    }

    /// Reads a record of one of ``shareTypes``; `key` is positioned after the record type.
    static func shareRecord(
        _ type: Int16, _ key: inout ByteReader, _ value: RawSpan?
    ) throws(MalformedMessage) -> CoordinatorRecord {
        let group: String
        var id = ""
        switch type {
        case ShareGroupMemberMetadataKey.recordType,
            ShareGroupCurrentMemberAssignmentKey.recordType,
            ShareGroupTargetAssignmentMemberKey.recordType:
            let name = try ConsumerGroupMemberMetadataKey(from: &key, version: 0)
            group = name.groupId
            id = name.memberId
        default: group = try ConsumerGroupMetadataKey(from: &key, version: 0).groupId
        }
        let record: ShareGroupRecord
        switch type {
        case ShareGroupMemberMetadataKey.recordType:
            let value = try read(value, ShareGroupMemberMetadataValue.self)
            record = .roster(.member(id, value.map { ConsumerGroup.Member(id: id, $0) }))
        case ShareGroupCurrentMemberAssignmentKey.recordType:
            let value = try read(value, ShareGroupCurrentMemberAssignmentValue.self)
            record = .roster(.assignment(id, value.map { ConsumerGroup.Member(id: id, $0) }))
        case ShareGroupTargetAssignmentMemberKey.recordType:
            let value = try read(value, ConsumerGroupTargetAssignmentMemberValue.self)
            record = .roster(.target(id, value.map { PartitionSet($0) }))
        case ShareGroupMetadataKey.recordType:
            let value = try read(value, ShareGroupMetadataValue.self)
            record = .roster(
                .epoch(value?.epoch, subscriptionHash: UInt64(bitPattern: value?.metadataHash ?? 0))
            )
        case ShareGroupTargetAssignmentMetadataKey.recordType:
            let value = try read(value, ConsumerGroupTargetAssignmentMetadataValue.self)
            record = .roster(.assignmentEpoch(value?.assignmentEpoch))
        default:
            record = .partitions(
                try read(value, SharedPartitions.Value.self).map { SharedPartitions($0) })
        }
        return .shareGroup(group, record)
    }
}

extension [String: ShareGroup] {
    /// Takes in a record that was written before; a tombstone makes no group.
    mutating func replay(_ record: ShareGroupRecord, of id: String) {
        switch record {
        case .roster(.epoch(nil, _)): self[id] = nil
        case .roster(let record) where record.isTombstone: self[id]?.roster.replay(record)
        case .roster(let record): self[id, default: ShareGroup(id: id)].roster.replay(record)
        case .partitions(nil): self[id]?.partitions = SharedPartitions()
        case .partitions(let partitions?):
            self[id, default: ShareGroup(id: id)].partitions = partitions
        }
    }
}

extension ConsumerGroup.Member {
    fileprivate init(id: String, _ value: ShareGroupMemberMetadataValue) {
        self.init(id: id)
        rackID = value.rackId
        clientID = value.clientId
        clientHost = value.clientHost
        subscribe(to: Set(value.subscribedTopicNames))
    }

    fileprivate var shareMetadataValue: ShareGroupMemberMetadataValue {
        ShareGroupMemberMetadataValue(
            rackId: rackID, clientId: clientID, clientHost: clientHost,
            subscribedTopicNames: topicNames.sorted())
    }

    fileprivate init(id: String, _ value: ShareGroupCurrentMemberAssignmentValue) {
        self.init(id: id)
        epoch = value.memberEpoch
        previousEpoch = value.previousMemberEpoch
        assigned = PartitionSet(value.assignedPartitions.map { ($0.topicId, $0.partitions) })
    }

    fileprivate var shareAssignmentValue: ShareGroupCurrentMemberAssignmentValue {
        var value: ShareGroupCurrentMemberAssignmentValue = .init(
            memberEpoch: epoch, previousMemberEpoch: previousEpoch)
        value.assignedPartitions = assigned.sorted.map { id, partitions in
            ShareGroupCurrentMemberAssignmentValue.AssignedPartitions(
                topicId: id, partitions: partitions)
        }
        return value
    }
}
