// swift-format-ignore-file
// Written by MessageCompiler from Schema/002_ListOffsets.txt.
package import Bytes

/// The request of ListOffsets.
package struct ListOffsetsRequest: RequestMessage {
    package typealias Response = ListOffsetsResponse
    package static var apiKey: Int16 { 2 }
    package static var versions: ClosedRange<Int16> { 1...11 }
    package static var flexibleFrom: Int16 { 6 }

    package var replicaId: Int32 = 0
    /// In versions 2+.
    package var isolationLevel: Int8 = 0
    package var topics: [Topics] = []
    /// In versions 10+.
    package var timeoutMs: Int32 = 0

    package init() {}

    package init(replicaId: Int32 = 0, isolationLevel: Int8 = 0, topics: [Topics] = [], timeoutMs: Int32 = 0) {
        self.replicaId = replicaId
        self.isolationLevel = isolationLevel
        self.topics = topics
        self.timeoutMs = timeoutMs
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 6
        replicaId = reader.int32()
        if version >= 2 {
            isolationLevel = reader.int8()
        }
        topics = reader.structs(flexible, version)
        if version >= 10 {
            timeoutMs = reader.int32()
        }
        reader.skipTags(flexible)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 6
        writer.int32(replicaId)
        if version >= 2 {
            writer.int8(isolationLevel)
        }
        writer.structs(topics, flexible, version)
        if version >= 10 {
            writer.int32(timeoutMs)
        }
        writer.noTags(flexible)
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
        package var name: String = ""
        package var partitions: [Partitions] = []
        /// In versions 6+.
        package var topicId: Uuid = .zero

        package init() {}

        package init(name: String = "", partitions: [Partitions] = [], topicId: Uuid = .zero) {
            self.name = name
            self.partitions = partitions
            self.topicId = topicId
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            let flexible = version >= 6
            name = reader.string(flexible)
            partitions = reader.structs(flexible, version)
            if flexible {
                var tags = reader.tags()
                while let tag = reader.next(&tags) {
                    switch tag {
                    case 10000: topicId = reader.uuid()
                    default: break
                    }
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 6
            writer.string(name, flexible)
            writer.structs(partitions, flexible, version)
            if flexible {
                var tags = writer.tags()
                if !topicId.isZero {
                    writer.begin(10000, &tags)
                    writer.uuid(topicId)
                    writer.end(&tags)
                }
            }
        }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var partitionIndex: Int32 = 0
            /// In versions 4+.
            package var currentLeaderEpoch: Int32 = -1
            package var timestamp: Int64 = 0
            /// In versions 6+.
            package var readerOffsets: [Int64] = []

            package init() {}

            package init(partitionIndex: Int32 = 0, currentLeaderEpoch: Int32 = -1, timestamp: Int64 = 0, readerOffsets: [Int64] = []) {
                self.partitionIndex = partitionIndex
                self.currentLeaderEpoch = currentLeaderEpoch
                self.timestamp = timestamp
                self.readerOffsets = readerOffsets
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                let flexible = version >= 6
                partitionIndex = reader.int32()
                if version >= 4 {
                    currentLeaderEpoch = reader.int32()
                }
                timestamp = reader.int64()
                if flexible {
                    var tags = reader.tags()
                    while let tag = reader.next(&tags) {
                        switch tag {
                        case 10000: readerOffsets = reader.int64s(true)
                        default: break
                        }
                    }
                }
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                let flexible = version >= 6
                writer.int32(partitionIndex)
                if version >= 4 {
                    writer.int32(currentLeaderEpoch)
                }
                writer.int64(timestamp)
                if flexible {
                    var tags = writer.tags()
                    if !readerOffsets.isEmpty {
                        writer.begin(10000, &tags)
                        writer.int64s(readerOffsets, true)
                        writer.end(&tags)
                    }
                }
            }
        }
    }
}
