// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_group_coordinator.txt.
package import Bytes

/// A message of records_group_coordinator.txt.
package struct ConsumerGroupTargetAssignmentMemberValue: TypedMessage {
    package static var recordType: Int16 { 7 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var topicPartitions: [TopicPartitions] = []

    package init() {}

    package init(topicPartitions: [TopicPartitions] = []) {
        self.topicPartitions = topicPartitions
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        topicPartitions = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.structs(topicPartitions, true, version)
        writer.noTags(true)
    }

    /// What one of `topicPartitions` holds.
    package struct TopicPartitions: Fields {
        package var topicId: Uuid = .zero
        package var partitions: [Int32] = []

        package init() {}

        package init(topicId: Uuid = .zero, partitions: [Int32] = []) {
            self.topicId = topicId
            self.partitions = partitions
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            partitions = reader.int32s(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.int32s(partitions, true)
            writer.noTags(true)
        }
    }
}
