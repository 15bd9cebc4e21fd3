// swift-format-ignore-file
// Written by MessageCompiler from Schema/083_InitializeShareGroupState.txt.
package import Bytes

/// The request of InitializeShareGroupState.
package struct InitializeShareGroupStateRequest: RequestMessage {
    package typealias Response = InitializeShareGroupStateResponse
    package static var apiKey: Int16 { 83 }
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
            package var stateEpoch: Int32 = 0
            package var startOffset: Int64 = 0
            package var coordinatorEpoch: Int32 = -1
            package var sequence: Int64 = -1
            package var rewindEpoch: Int32 = -1

            package init() {}

            package init(partition: Int32 = 0, stateEpoch: Int32 = 0, startOffset: Int64 = 0, coordinatorEpoch: Int32 = -1, sequence: Int64 = -1, rewindEpoch: Int32 = -1) {
                self.partition = partition
                self.stateEpoch = stateEpoch
                self.startOffset = startOffset
                self.coordinatorEpoch = coordinatorEpoch
                self.sequence = sequence
                self.rewindEpoch = rewindEpoch
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                partition = reader.int32()
                stateEpoch = reader.int32()
                startOffset = reader.int64()
                var tags = reader.tags()
                while let tag = reader.next(&tags) {
                    switch tag {
                    case 10000: coordinatorEpoch = reader.int32()
                    case 10001: sequence = reader.int64()
                    case 10002: rewindEpoch = reader.int32()
                    default: break
                    }
                }
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(partition)
                writer.int32(stateEpoch)
                writer.int64(startOffset)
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
                if rewindEpoch != -1 {
                    writer.begin(10002, &tags)
                    writer.int32(rewindEpoch)
                    writer.end(&tags)
                }
            }
        }
    }
}
