// swift-format-ignore-file
// Written by MessageCompiler from Schema/052_Vote.txt.
package import Bytes

/// The response of Vote.
package struct VoteResponse: ResponseMessage {
    package static var apiKey: Int16 { 52 }
    package static var versions: ClosedRange<Int16> { 0...2 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var topics: [Topics] = []
    /// In versions 1+.
    package var nodeEndpoints: [NodeEndpoints] = []

    package init() {}

    package init(errorCode: Int16 = 0, topics: [Topics] = [], nodeEndpoints: [NodeEndpoints] = []) {
        self.errorCode = errorCode
        self.topics = topics
        self.nodeEndpoints = nodeEndpoints
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        topics = reader.structs(true, version)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0 where version >= 1: nodeEndpoints = reader.structs(true, version)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.structs(topics, true, version)
        var tags = writer.tags()
        if version >= 1, !nodeEndpoints.isEmpty {
            writer.begin(0, &tags)
            writer.structs(nodeEndpoints, true, version)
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
            package var errorCode: Int16 = 0
            package var leaderId: Int32 = 0
            package var leaderEpoch: Int32 = 0
            package var voteGranted: Bool = false

            package init() {}

            package init(partitionIndex: Int32 = 0, errorCode: Int16 = 0, leaderId: Int32 = 0, leaderEpoch: Int32 = 0, voteGranted: Bool = false) {
                self.partitionIndex = partitionIndex
                self.errorCode = errorCode
                self.leaderId = leaderId
                self.leaderEpoch = leaderEpoch
                self.voteGranted = voteGranted
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                partitionIndex = reader.int32()
                errorCode = reader.int16()
                leaderId = reader.int32()
                leaderEpoch = reader.int32()
                voteGranted = reader.bool()
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(partitionIndex)
                writer.errorCode(errorCode)
                writer.int32(leaderId)
                writer.int32(leaderEpoch)
                writer.bool(voteGranted)
                writer.noTags(true)
            }
        }
    }

    /// What one of `nodeEndpoints` holds.
    package struct NodeEndpoints: Fields {
        package var nodeId: Int32 = 0
        package var host: String = ""
        package var port: UInt16 = 0

        package init() {}

        package init(nodeId: Int32 = 0, host: String = "", port: UInt16 = 0) {
            self.nodeId = nodeId
            self.host = host
            self.port = port
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            nodeId = reader.int32()
            host = reader.string(true)
            port = reader.uint16()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(nodeId)
            writer.string(host, true)
            writer.uint16(port)
            writer.noTags(true)
        }
    }
}
