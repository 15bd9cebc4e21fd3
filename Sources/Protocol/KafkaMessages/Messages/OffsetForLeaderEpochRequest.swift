// swift-format-ignore-file
// Written by MessageCompiler from Schema/023_OffsetForLeaderEpoch.txt.
package import Bytes

/// The request of OffsetForLeaderEpoch.
package struct OffsetForLeaderEpochRequest: RequestMessage {
    package typealias Response = OffsetForLeaderEpochResponse
    package static var apiKey: Int16 { 23 }
    package static var versions: ClosedRange<Int16> { 2...4 }
    package static var flexibleFrom: Int16 { 4 }

    /// In versions 3+.
    package var replicaId: Int32 = -2
    package var topics: [Topics] = []

    package init() {}

    package init(replicaId: Int32 = -2, topics: [Topics] = []) {
        self.replicaId = replicaId
        self.topics = topics
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 4
        if version >= 3 {
            replicaId = reader.int32()
        }
        topics = reader.structs(flexible, version)
        reader.skipTags(flexible)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 4
        if version >= 3 {
            writer.int32(replicaId)
        }
        writer.structs(topics, flexible, version)
        writer.noTags(flexible)
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
        package var topic: String = ""
        package var partitions: [Partitions] = []

        package init() {}

        package init(topic: String = "", partitions: [Partitions] = []) {
            self.topic = topic
            self.partitions = partitions
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            let flexible = version >= 4
            topic = reader.string(flexible)
            partitions = reader.structs(flexible, version)
            reader.skipTags(flexible)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 4
            writer.string(topic, flexible)
            writer.structs(partitions, flexible, version)
            writer.noTags(flexible)
        }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var partition: Int32 = 0
            package var currentLeaderEpoch: Int32 = -1
            package var leaderEpoch: Int32 = 0
            /// In versions 4+.
            package var readerOffset: Int64 = -1
            /// In versions 4+.
            package var lossCount: Int32 = 0
            /// In versions 4+.
            package var logEpochs: [EpochStart] = []

            package init() {}

            package init(partition: Int32 = 0, currentLeaderEpoch: Int32 = -1, leaderEpoch: Int32 = 0, readerOffset: Int64 = -1, lossCount: Int32 = 0, logEpochs: [EpochStart] = []) {
                self.partition = partition
                self.currentLeaderEpoch = currentLeaderEpoch
                self.leaderEpoch = leaderEpoch
                self.readerOffset = readerOffset
                self.lossCount = lossCount
                self.logEpochs = logEpochs
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                let flexible = version >= 4
                partition = reader.int32()
                currentLeaderEpoch = reader.int32()
                leaderEpoch = reader.int32()
                if flexible {
                    var tags = reader.tags()
                    while let tag = reader.next(&tags) {
                        switch tag {
                        case 10000: readerOffset = reader.int64()
                        case 10001: lossCount = reader.int32()
                        case 10002: logEpochs = reader.structs(true, version)
                        default: break
                        }
                    }
                }
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                let flexible = version >= 4
                writer.int32(partition)
                writer.int32(currentLeaderEpoch)
                writer.int32(leaderEpoch)
                if flexible {
                    var tags = writer.tags()
                    if readerOffset != -1 {
                        writer.begin(10000, &tags)
                        writer.int64(readerOffset)
                        writer.end(&tags)
                    }
                    if lossCount != 0 {
                        writer.begin(10001, &tags)
                        writer.int32(lossCount)
                        writer.end(&tags)
                    }
                    if !logEpochs.isEmpty {
                        writer.begin(10002, &tags)
                        writer.structs(logEpochs, true, version)
                        writer.end(&tags)
                    }
                }
            }
        }
    }
}
