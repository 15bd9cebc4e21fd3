// swift-format-ignore-file
// Written by MessageCompiler from Schema/091_AlterShareGroupOffsets.txt.
package import Bytes

/// The request of AlterShareGroupOffsets.
package struct AlterShareGroupOffsetsRequest: RequestMessage {
    package typealias Response = AlterShareGroupOffsetsResponse
    package static var apiKey: Int16 { 91 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var groupId: String = ""
    package var topics: [Topics] = []

    package init() {}

    package init(groupId: String = "", topics: [Topics] = []) {
        self.groupId = groupId
        self.topics = topics
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        groupId = reader.string(true)
        topics = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(groupId, true)
        writer.structs(topics, true, version)
        writer.noTags(true)
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
        package var topicName: String = ""
        package var partitions: [Partitions] = []

        package init() {}

        package init(topicName: String = "", partitions: [Partitions] = []) {
            self.topicName = topicName
            self.partitions = partitions
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicName = reader.string(true)
            partitions = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(topicName, true)
            writer.structs(partitions, true, version)
            writer.noTags(true)
        }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var partitionIndex: Int32 = 0
            package var startOffset: Int64 = 0

            package init() {}

            package init(partitionIndex: Int32 = 0, startOffset: Int64 = 0) {
                self.partitionIndex = partitionIndex
                self.startOffset = startOffset
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                partitionIndex = reader.int32()
                startOffset = reader.int64()
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(partitionIndex)
                writer.int64(startOffset)
                writer.noTags(true)
            }
        }
    }
}
