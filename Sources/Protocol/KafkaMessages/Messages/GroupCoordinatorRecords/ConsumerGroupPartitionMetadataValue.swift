// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_group_coordinator.txt.
package import Bytes

/// A message of records_group_coordinator.txt.
package struct ConsumerGroupPartitionMetadataValue: TypedMessage {
    package static var recordType: Int16 { 4 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var topics: [Topics] = []

    package init() {}

    package init(topics: [Topics] = []) {
        self.topics = topics
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        topics = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.structs(topics, true, version)
        writer.noTags(true)
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
        package var topicId: Uuid = .zero
        package var topicName: String = ""
        package var numPartitions: Int32 = 0
        package var partitionMetadata: [PartitionMetadata] = []

        package init() {}

        package init(topicId: Uuid = .zero, topicName: String = "", numPartitions: Int32 = 0, partitionMetadata: [PartitionMetadata] = []) {
            self.topicId = topicId
            self.topicName = topicName
            self.numPartitions = numPartitions
            self.partitionMetadata = partitionMetadata
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            topicName = reader.string(true)
            numPartitions = reader.int32()
            partitionMetadata = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.string(topicName, true)
            writer.int32(numPartitions)
            writer.structs(partitionMetadata, true, version)
            writer.noTags(true)
        }

        /// What one of `partitionMetadata` holds.
        package struct PartitionMetadata: Fields {
            package var partition: Int32 = 0
            package var racks: [String] = []

            package init() {}

            package init(partition: Int32 = 0, racks: [String] = []) {
                self.partition = partition
                self.racks = racks
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                partition = reader.int32()
                racks = reader.strings(true)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(partition)
                writer.strings(racks, true)
                writer.noTags(true)
            }
        }
    }
}
