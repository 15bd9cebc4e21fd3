// swift-format-ignore-file
// Written by MessageCompiler from Schema/052_Vote.txt.
package import Bytes

/// The request of Vote.
package struct VoteRequest: RequestMessage {
    package typealias Response = VoteResponse
    package static var apiKey: Int16 { 52 }
    package static var versions: ClosedRange<Int16> { 0...2 }
    package static var flexibleFrom: Int16 { 0 }

    package var clusterId: String? = nil
    /// In versions 1+.
    package var voterId: Int32 = -1
    package var topics: [Topics] = []
    package var sender: Sender = Sender()

    package init() {}

    package init(clusterId: String? = nil, voterId: Int32 = -1, topics: [Topics] = [], sender: Sender = Sender()) {
        self.clusterId = clusterId
        self.voterId = voterId
        self.topics = topics
        self.sender = sender
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        clusterId = reader.optionalString(true, nullable: true)
        if version >= 1 {
            voterId = reader.int32()
        }
        topics = reader.structs(true, version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 10030: sender = Sender(fieldsFrom: &reader, version: version)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.optionalString(clusterId, true, nullable: true)
        if version >= 1 {
            writer.int32(voterId)
        }
        writer.structs(topics, true, version)
        var tags = writer.tags()
        if !sender.holdsDefaults {
            writer.begin(10030, &tags)
            sender.encode(to: &writer, version: version)
            writer.end(&tags)
        }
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
            package var replicaEpoch: Int32 = 0
            package var replicaId: Int32 = 0
            /// In versions 1+.
            package var replicaDirectoryId: Uuid = .zero
            /// In versions 1+.
            package var voterDirectoryId: Uuid = .zero
            package var lastOffsetEpoch: Int32 = 0
            package var lastOffset: Int64 = 0
            /// In versions 2+.
            package var preVote: Bool = false

            package init() {}

            package init(partitionIndex: Int32 = 0, replicaEpoch: Int32 = 0, replicaId: Int32 = 0, replicaDirectoryId: Uuid = .zero, voterDirectoryId: Uuid = .zero, lastOffsetEpoch: Int32 = 0, lastOffset: Int64 = 0, preVote: Bool = false) {
                self.partitionIndex = partitionIndex
                self.replicaEpoch = replicaEpoch
                self.replicaId = replicaId
                self.replicaDirectoryId = replicaDirectoryId
                self.voterDirectoryId = voterDirectoryId
                self.lastOffsetEpoch = lastOffsetEpoch
                self.lastOffset = lastOffset
                self.preVote = preVote
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                partitionIndex = reader.int32()
                replicaEpoch = reader.int32()
                replicaId = reader.int32()
                if version >= 1 {
                    replicaDirectoryId = reader.uuid()
                    voterDirectoryId = reader.uuid()
                }
                lastOffsetEpoch = reader.int32()
                lastOffset = reader.int64()
                if version >= 2 {
                    preVote = reader.bool()
                }
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(partitionIndex)
                writer.int32(replicaEpoch)
                writer.int32(replicaId)
                if version >= 1 {
                    writer.uuid(replicaDirectoryId)
                    writer.uuid(voterDirectoryId)
                }
                writer.int32(lastOffsetEpoch)
                writer.int64(lastOffset)
                if version >= 2 {
                    writer.bool(preVote)
                }
                writer.noTags(true)
            }
        }
    }

    /// What `sender` holds.
    package struct Sender: Fields {
        package var nodeId: Int32 = 0
        package var incarnation: Uuid = .zero
        package var birthId: Uuid = .zero
        package var birthOffset: Int64 = 0
        package var committedEnd: Int64 = 0
        package var committedEpoch: Int32 = -1
        package var committedChecksum: Int32 = 0

        package init() {}

        package init(nodeId: Int32 = 0, incarnation: Uuid = .zero, birthId: Uuid = .zero, birthOffset: Int64 = 0, committedEnd: Int64 = 0, committedEpoch: Int32 = -1, committedChecksum: Int32 = 0) {
            self.nodeId = nodeId
            self.incarnation = incarnation
            self.birthId = birthId
            self.birthOffset = birthOffset
            self.committedEnd = committedEnd
            self.committedEpoch = committedEpoch
            self.committedChecksum = committedChecksum
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            nodeId = reader.int32()
            incarnation = reader.uuid()
            birthId = reader.uuid()
            birthOffset = reader.int64()
            committedEnd = reader.int64()
            committedEpoch = reader.int32()
            committedChecksum = reader.int32()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(nodeId)
            writer.uuid(incarnation)
            writer.uuid(birthId)
            writer.int64(birthOffset)
            writer.int64(committedEnd)
            writer.int32(committedEpoch)
            writer.int32(committedChecksum)
            writer.noTags(true)
        }

        var holdsDefaults: Bool { !(nodeId != 0 || !incarnation.isZero || !birthId.isZero || birthOffset != 0 || committedEnd != 0 || committedEpoch != -1 || committedChecksum != 0) }
    }
}
