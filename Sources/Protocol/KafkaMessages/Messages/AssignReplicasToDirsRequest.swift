// swift-format-ignore-file
// Written by MessageCompiler from Schema/073_AssignReplicasToDirs.txt.
package import Bytes

/// The request of AssignReplicasToDirs.
package struct AssignReplicasToDirsRequest: RequestMessage {
    package typealias Response = AssignReplicasToDirsResponse
    package static var apiKey: Int16 { 73 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var brokerId: Int32 = 0
    package var brokerEpoch: Int64 = -1
    package var directories: [Directories] = []
    package var logs: [Logs] = []
    package var storedOffset: Int64 = -1

    package init() {}

    package init(brokerId: Int32 = 0, brokerEpoch: Int64 = -1, directories: [Directories] = [], logs: [Logs] = [], storedOffset: Int64 = -1) {
        self.brokerId = brokerId
        self.brokerEpoch = brokerEpoch
        self.directories = directories
        self.logs = logs
        self.storedOffset = storedOffset
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        brokerId = reader.int32()
        brokerEpoch = reader.int64()
        directories = reader.structs(true, version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 10020: logs = reader.structs(true, version)
            case 10021: storedOffset = reader.int64()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(brokerId)
        writer.int64(brokerEpoch)
        writer.structs(directories, true, version)
        var tags = writer.tags()
        if !logs.isEmpty {
            writer.begin(10020, &tags)
            writer.structs(logs, true, version)
            writer.end(&tags)
        }
        if storedOffset != -1 {
            writer.begin(10021, &tags)
            writer.int64(storedOffset)
            writer.end(&tags)
        }
    }

    /// What one of `directories` holds.
    package struct Directories: Fields {
        package var id: Uuid = .zero
        package var topics: [Topics] = []

        package init() {}

        package init(id: Uuid = .zero, topics: [Topics] = []) {
            self.id = id
            self.topics = topics
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            id = reader.uuid()
            topics = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(id)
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
                package var partitionIndex: Int32 = 0

                package init() {}

                package init(partitionIndex: Int32 = 0) {
                    self.partitionIndex = partitionIndex
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    partitionIndex = reader.int32()
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.int32(partitionIndex)
                    writer.noTags(true)
                }
            }
        }
    }

    /// What one of `logs` holds.
    package struct Logs: Fields {
        package var topicId: Uuid = .zero
        package var partitionIndex: Int32 = 0
        package var leaderEpoch: Int32 = 0
        package var condition: Int8 = 0
        package var lastEpoch: Int32 = 0
        package var endOffset: Int64 = 0

        package init() {}

        package init(topicId: Uuid = .zero, partitionIndex: Int32 = 0, leaderEpoch: Int32 = 0, condition: Int8 = 0, lastEpoch: Int32 = 0, endOffset: Int64 = 0) {
            self.topicId = topicId
            self.partitionIndex = partitionIndex
            self.leaderEpoch = leaderEpoch
            self.condition = condition
            self.lastEpoch = lastEpoch
            self.endOffset = endOffset
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            partitionIndex = reader.int32()
            leaderEpoch = reader.int32()
            condition = reader.int8()
            lastEpoch = reader.int32()
            endOffset = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.int32(partitionIndex)
            writer.int32(leaderEpoch)
            writer.int8(condition)
            writer.int32(lastEpoch)
            writer.int64(endOffset)
            writer.noTags(true)
        }
    }
}
