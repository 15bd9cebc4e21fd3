import Bytes
import Encoding
import KafkaMessages
import SchemaFormats

/// Prints the records of `__consumer_offsets` as JSON, by the messages that the coordinator writes.
enum GroupRecord {
    /// The messages by the type with which a key begins.
    private static let kinds: [Int16: Kind] = Dictionary(
        uniqueKeysWithValues: all.map { ($0.key.recordType, $0) })

    private typealias Kind = (key: any TypedMessage.Type, value: any TypedMessage.Type)

    private static let all: [Kind] = [
        (LegacyOffsetCommitKey.self, LegacyOffsetCommitValue.self),
        (OffsetCommitKey.self, OffsetCommitValue.self),
        (GroupMetadataKey.self, GroupMetadataValue.self),
        (ConsumerGroupMetadataKey.self, ConsumerGroupMetadataValue.self),
        (ConsumerGroupPartitionMetadataKey.self, ConsumerGroupPartitionMetadataValue.self),
        (ConsumerGroupMemberMetadataKey.self, ConsumerGroupMemberMetadataValue.self),
        (
            ConsumerGroupTargetAssignmentMetadataKey.self,
            ConsumerGroupTargetAssignmentMetadataValue.self
        ),
        (
            ConsumerGroupTargetAssignmentMemberKey.self,
            ConsumerGroupTargetAssignmentMemberValue.self
        ),
        (
            ConsumerGroupCurrentMemberAssignmentKey.self,
            ConsumerGroupCurrentMemberAssignmentValue.self
        ),
        (ShareGroupMemberMetadataKey.self, ShareGroupMemberMetadataValue.self),
        (ShareGroupMetadataKey.self, ShareGroupMetadataValue.self),
        (ShareGroupTargetAssignmentMetadataKey.self, ShareGroupTargetAssignmentMetadataValue.self),
        (ShareGroupTargetAssignmentMemberKey.self, ShareGroupTargetAssignmentMemberValue.self),
        (ShareGroupCurrentMemberAssignmentKey.self, ShareGroupCurrentMemberAssignmentValue.self),
        (ShareGroupStatePartitionMetadataKey.self, ShareGroupStatePartitionMetadataValue.self),
        (ConsumerGroupRegularExpressionKey.self, ConsumerGroupRegularExpressionValue.self),
        (StreamsGroupMetadataKey.self, StreamsGroupMetadataValue.self),
        (StreamsGroupMemberMetadataKey.self, StreamsGroupMemberMetadataValue.self),
        (
            StreamsGroupTargetAssignmentMetadataKey.self,
            StreamsGroupTargetAssignmentMetadataValue.self
        ),
        (StreamsGroupTargetAssignmentMemberKey.self, StreamsGroupTargetAssignmentMemberValue.self),
        (
            StreamsGroupCurrentMemberAssignmentKey.self,
            StreamsGroupCurrentMemberAssignmentValue.self
        ),
        (StreamsGroupTopologyKey.self, StreamsGroupTopologyValue.self),
    ]

    /// The type of a record; negative if its key has none.
    static func type(ofKey key: RawSpan?) -> Int16 {
        guard let key, key.byteCount >= 2 else { return -1 }
        var reader = ByteReader(key)
        return reader.read(Int16.self)
    }

    /// Returns nil for an unknown type or version, and for bytes that are no such message.
    static func json(of part: RecordPart, _ bytes: RawSpan, type: Int16) -> JSON? {
        guard let kind = kinds[type] else { return nil }
        var reader = ByteReader(bytes)
        let first = reader.read(Int16.self)
        let form = part == .key ? kind.key : kind.value
        let version = part == .key ? 0 : first
        guard form.versions.contains(version),
            let message = try? form.init(from: &reader, version: version)
        else { return nil }
        let head: (String, JSON) =
            part == .key
            ? ("type", .string(String("\(form)".dropLast("Key".count))))
            : ("version", .int(Int64(version)))
        return .object([head] + (json(message).members ?? []))
    }

    private static func json(_ field: Any) -> JSON {
        let mirror = Mirror(reflecting: field)
        guard mirror.displayStyle != .optional else {
            return mirror.children.first.map { json($0.value) } ?? .null
        }
        switch field {
        case let text as String: return .string(text)
        case let flag as Bool: return .bool(flag)
        case let id as Uuid: return .string(id.description)
        case let number as any BinaryInteger: return .decimal(number.description)
        // Any empty array can be cast to bytes.
        case let bytes as [UInt8] where mirror.subjectType == [UInt8].self:
            return .string(Base64.text(bytes))
        case _ where mirror.displayStyle == .collection:
            return .array(mirror.children.map { json($0.value) })
        default: return .object(mirror.children.map { ($0.label ?? "", json($0.value)) })
        }
    }
}
