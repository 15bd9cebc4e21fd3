import Bytes
import KafkaMessages

/// A record of a streams group in `__consumer_offsets`, in Kafka's format.
package struct StreamsGroupRecord: Sendable {
    let kind: Kind
    /// Empty unless the kind is of a member.
    let memberID: String
    /// Nil is a tombstone.
    let value: (any Message)?

    /// The numbers are the types of the keys.
    enum Kind: Int16, Sendable {
        case epoch = 17
        case member = 19
        case assignmentEpoch, target, assignment, topology

        /// Whether the key has a member id after the group id.
        var isOfMember: Bool { self == .member || self == .target || self == .assignment }

        var valueType: any Message.Type {
            switch self {
            case .epoch: StreamsGroupMetadataValue.self
            case .member: StreamsGroupMemberMetadataValue.self
            case .assignmentEpoch: StreamsGroupTargetAssignmentMetadataValue.self
            case .target: StreamsGroupTargetAssignmentMemberValue.self
            case .assignment: StreamsGroupCurrentMemberAssignmentValue.self
            case .topology: StreamsGroupTopologyValue.self
            }
        }
    }

    init(_ kind: Kind, of memberID: String = "", _ value: (any Message)? = nil) {
        self.kind = kind
        self.memberID = memberID
        self.value = value
    }

    /// Reads a record; `key` is positioned after the record type.
    static func read(
        _ kind: Kind, _ key: inout ByteReader, _ value: RawSpan?
    ) throws(MalformedMessage) -> CoordinatorRecord {
        var names = StreamsGroupMemberMetadataKey()
        if kind.isOfMember {
            names = try StreamsGroupMemberMetadataKey(from: &key, version: 0)
        } else {
            names.groupId = try StreamsGroupMetadataKey(from: &key, version: 0).groupId
        }
        var message: (any Message)?
        if let value {
            var reader = ByteReader(value, budget: ByteReader.budget(forFrameOf: value.byteCount))
            message = try kind.valueType.init(versionedFrom: &reader)
        }
        return .streamsGroup(names.groupId, Self(kind, of: names.memberId, message))
    }

    /// A record of `__consumer_offsets` as `strom log dump` prints it; nil if it is not of a streams group.
    package static func text(key: [UInt8], value: [UInt8]?) -> String? {
        let fact: CoordinatorRecord?
        if let value {
            fact = try? unsafe CoordinatorRecord(key: key.span.bytes, value: value.span.bytes)
        } else {
            fact = try? unsafe CoordinatorRecord(key: key.span.bytes, value: nil)
        }
        guard case .streamsGroup(let group, let record)? = fact else { return nil }
        let member = record.kind.isOfMember ? ", \(record.memberID.debugDescription)" : ""
        let fields = record.value.map { "\($0)".drop { $0 != "(" } } ?? "tombstone"
        return "\(record.kind.valueType) of \(group.debugDescription)\(member): \(fields)"
    }

    /// Writes key and value.
    ///
    /// - Returns: false for a tombstone.
    func encode(of groupID: String, _ key: inout ByteWriter, _ writer: inout ByteWriter) -> Bool {
        key.write(kind.rawValue)
        for name in kind.isOfMember ? [groupID, memberID] : [groupID] {
            key.write(Int16(name.utf8.count))
            key.write(name)
        }
        guard let value else { return false }
        writer.writeVersioned(value, version: 0)
        return true
    }
}

extension StreamsGroup {
    private static let standbySetting: String = "num.standby.replicas"

    /// The tombstones that delete an empty group, in the order that Kafka requires.
    var tombstones: [CoordinatorRecord] {
        [.assignmentEpoch, .epoch, .topology].map { .streamsGroup(id, StreamsGroupRecord($0)) }
    }

    var epochRecord: StreamsGroupRecord {
        let setting: StreamsKeyValue = .init(
            key: Self.standbySetting, value: "\(basis.standbyReplicas)")
        let value: StreamsGroupMetadataValue = .init(
            epoch: epoch, metadataHash: Int64(bitPattern: basis.topicsHash),
            validatedTopologyEpoch: basis.validatedTopologyEpoch, lastAssignmentConfigs: [setting])
        return StreamsGroupRecord(.epoch, value)
    }

    /// Takes in a record of the log.
    ///
    /// After a compaction those of a member come in any order.
    mutating func replay(_ record: StreamsGroupRecord) {
        let id = record.memberID
        switch record.value {
        case let value as StreamsGroupMetadataValue:
            let setting = value.lastAssignmentConfigs?.first { $0.key == Self.standbySetting }
            epoch = value.epoch
            basis = Basis(
                topicsHash: UInt64(bitPattern: value.metadataHash),
                validatedTopologyEpoch: value.validatedTopologyEpoch,
                standbyReplicas: setting.flatMap { Int($0.value) } ?? 0)
        case let value as StreamsGroupTopologyValue:
            topology = StreamsTopology(epoch: value.epoch, value.subtopologies)
        case let value as StreamsGroupTargetAssignmentMetadataValue:
            assignmentEpoch = value.assignmentEpoch
        case let value as StreamsGroupMemberMetadataValue:
            members[id, default: StreamsMember()].profile = value
        case let value as StreamsGroupTargetAssignmentMemberValue:
            members[id, default: StreamsMember()].target = StreamsTasks(
                active: value.activeTasks, standby: value.standbyTasks)
        case let value as StreamsGroupCurrentMemberAssignmentValue:
            members[id, default: StreamsMember()].progress = StreamsMember.Progress(value)
        default:
            // The other tombstones come with that of a member, or with that of the epoch, which ends the group.
            if record.kind == .member { members[id] = nil }
        }
    }
}

extension StreamsMember.Progress {
    fileprivate init(_ value: StreamsGroupCurrentMemberAssignmentValue) {
        self.init(epoch: value.memberEpoch, previousEpoch: value.previousMemberEpoch)
        state = StreamsMember.State(rawValue: value.state) ?? .unreleasedTasks
        assigned = StreamsTasks(
            active: value.activeTasks, standby: value.standbyTasks, memberEpoch: epoch)
        revoked = StreamsTasks(
            active: value.activeTasksPendingRevocation,
            standby: value.standbyTasksPendingRevocation, memberEpoch: epoch)
    }

    var value: StreamsGroupCurrentMemberAssignmentValue {
        StreamsGroupCurrentMemberAssignmentValue(
            memberEpoch: epoch, previousMemberEpoch: previousEpoch, state: state.rawValue,
            activeTasks: assigned.epochs(standby: false),
            standbyTasks: assigned.epochs(standby: true),
            activeTasksPendingRevocation: revoked.epochs(standby: false),
            standbyTasksPendingRevocation: revoked.epochs(standby: true))
    }
}
