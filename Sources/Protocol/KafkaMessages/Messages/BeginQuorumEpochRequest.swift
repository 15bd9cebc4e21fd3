// swift-format-ignore-file
// Written by MessageCompiler from Schema/053_BeginQuorumEpoch.txt.
package import Bytes

/// The request of BeginQuorumEpoch.
package struct BeginQuorumEpochRequest: RequestMessage {
    package typealias Response = BeginQuorumEpochResponse
    package static var apiKey: Int16 { 53 }
    package static var versions: ClosedRange<Int16> { 0...1 }
    package static var flexibleFrom: Int16 { 1 }

    package var clusterId: String? = nil
    /// In versions 1+.
    package var voterId: Int32 = -1
    package var topics: [Topics] = []
    /// In versions 1+.
    package var leaderEndpoints: [LeaderEndpoints] = []
    /// In versions 1+.
    package var sender: Sender = Sender()

    package init() {}

    package init(clusterId: String? = nil, voterId: Int32 = -1, topics: [Topics] = [], leaderEndpoints: [LeaderEndpoints] = [], sender: Sender = Sender()) {
        self.clusterId = clusterId
        self.voterId = voterId
        self.topics = topics
        self.leaderEndpoints = leaderEndpoints
        self.sender = sender
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 1
        clusterId = reader.optionalString(flexible, nullable: true)
        if version >= 1 {
            voterId = reader.int32()
        }
        topics = reader.structs(flexible, version)
        if version >= 1 {
            leaderEndpoints = reader.structs(true, version)
        }
        if flexible {
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 10030: sender = Sender(fieldsFrom: &reader, version: version)
                default: break
                }
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 1
        writer.optionalString(clusterId, flexible, nullable: true)
        if version >= 1 {
            writer.int32(voterId)
        }
        writer.structs(topics, flexible, version)
        if version >= 1 {
            writer.structs(leaderEndpoints, true, version)
        }
        if flexible {
            var tags = writer.tags()
            if !sender.holdsDefaults {
                writer.begin(10030, &tags)
                sender.encode(to: &writer, version: version)
                writer.end(&tags)
            }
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
            let flexible = version >= 1
            topicName = reader.string(flexible)
            partitions = reader.structs(flexible, version)
            reader.skipTags(flexible)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 1
            writer.string(topicName, flexible)
            writer.structs(partitions, flexible, version)
            writer.noTags(flexible)
        }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var partitionIndex: Int32 = 0
            /// In versions 1+.
            package var voterDirectoryId: Uuid = .zero
            package var leaderId: Int32 = 0
            package var leaderEpoch: Int32 = 0

            package init() {}

            package init(partitionIndex: Int32 = 0, voterDirectoryId: Uuid = .zero, leaderId: Int32 = 0, leaderEpoch: Int32 = 0) {
                self.partitionIndex = partitionIndex
                self.voterDirectoryId = voterDirectoryId
                self.leaderId = leaderId
                self.leaderEpoch = leaderEpoch
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                let flexible = version >= 1
                partitionIndex = reader.int32()
                if version >= 1 {
                    voterDirectoryId = reader.uuid()
                }
                leaderId = reader.int32()
                leaderEpoch = reader.int32()
                reader.skipTags(flexible)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                let flexible = version >= 1
                writer.int32(partitionIndex)
                if version >= 1 {
                    writer.uuid(voterDirectoryId)
                }
                writer.int32(leaderId)
                writer.int32(leaderEpoch)
                writer.noTags(flexible)
            }
        }
    }

    /// What one of `leaderEndpoints` holds.
    package struct LeaderEndpoints: Fields {
        package var name: String = ""
        package var host: String = ""
        package var port: UInt16 = 0

        package init() {}

        package init(name: String = "", host: String = "", port: UInt16 = 0) {
            self.name = name
            self.host = host
            self.port = port
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            name = reader.string(true)
            host = reader.string(true)
            port = reader.uint16()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(name, true)
            writer.string(host, true)
            writer.uint16(port)
            writer.noTags(true)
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
