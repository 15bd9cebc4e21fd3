// swift-format-ignore-file
// Written by MessageCompiler from Schema/086_DeleteShareGroupState.txt.
package import Bytes

/// The request of DeleteShareGroupState.
package struct DeleteShareGroupStateRequest: RequestMessage {
    package typealias Response = DeleteShareGroupStateResponse
    package static var apiKey: Int16 { 86 }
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
        package var topicId: Uuid = .zero
        package var partitions: [Partitions] = []

        package init() {}

        package init(topicId: Uuid = .zero, partitions: [Partitions] = []) {
            self.topicId = topicId
            self.partitions = partitions
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            partitions = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.structs(partitions, true, version)
            writer.noTags(true)
        }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var partition: Int32 = 0
            package var coordinatorEpoch: Int32 = -1
            package var sequence: Int64 = -1

            package init() {}

            package init(partition: Int32 = 0, coordinatorEpoch: Int32 = -1, sequence: Int64 = -1) {
                self.partition = partition
                self.coordinatorEpoch = coordinatorEpoch
                self.sequence = sequence
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                partition = reader.int32()
                var tags = reader.tags()
                while let tag = reader.next(&tags) {
                    switch tag {
                    case 10000: coordinatorEpoch = reader.int32()
                    case 10001: sequence = reader.int64()
                    default: break
                    }
                }
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(partition)
                var tags = writer.tags()
                if coordinatorEpoch != -1 {
                    writer.begin(10000, &tags)
                    writer.int32(coordinatorEpoch)
                    writer.end(&tags)
                }
                if sequence != -1 {
                    writer.begin(10001, &tags)
                    writer.int64(sequence)
                    writer.end(&tags)
                }
            }
        }
    }
}
