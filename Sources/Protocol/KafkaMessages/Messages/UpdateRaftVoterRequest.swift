// swift-format-ignore-file
// Written by MessageCompiler from Schema/082_UpdateRaftVoter.txt.
package import Bytes

/// The request of UpdateRaftVoter.
package struct UpdateRaftVoterRequest: RequestMessage {
    package typealias Response = UpdateRaftVoterResponse
    package static var apiKey: Int16 { 82 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var clusterId: String? = ""
    package var currentLeaderEpoch: Int32 = 0
    package var voterId: Int32 = 0
    package var voterDirectoryId: Uuid = .zero
    package var listeners: [Listeners] = []
    package var kRaftVersionFeature: KRaftVersionFeature = KRaftVersionFeature()
    package var sender: Sender = Sender()

    package init() {}

    package init(clusterId: String? = "", currentLeaderEpoch: Int32 = 0, voterId: Int32 = 0, voterDirectoryId: Uuid = .zero, listeners: [Listeners] = [], kRaftVersionFeature: KRaftVersionFeature = KRaftVersionFeature(), sender: Sender = Sender()) {
        self.clusterId = clusterId
        self.currentLeaderEpoch = currentLeaderEpoch
        self.voterId = voterId
        self.voterDirectoryId = voterDirectoryId
        self.listeners = listeners
        self.kRaftVersionFeature = kRaftVersionFeature
        self.sender = sender
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        clusterId = reader.optionalString(true, nullable: true)
        currentLeaderEpoch = reader.int32()
        voterId = reader.int32()
        voterDirectoryId = reader.uuid()
        listeners = reader.structs(true, version)
        kRaftVersionFeature = KRaftVersionFeature(fieldsFrom: &reader, version: version)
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
        writer.int32(currentLeaderEpoch)
        writer.int32(voterId)
        writer.uuid(voterDirectoryId)
        writer.structs(listeners, true, version)
        kRaftVersionFeature.encode(to: &writer, version: version)
        var tags = writer.tags()
        if !sender.holdsDefaults {
            writer.begin(10030, &tags)
            sender.encode(to: &writer, version: version)
            writer.end(&tags)
        }
    }

    /// What one of `listeners` holds.
    package struct Listeners: Fields {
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

    /// What `kRaftVersionFeature` holds.
    package struct KRaftVersionFeature: Fields {
        package var minSupportedVersion: Int16 = 0
        package var maxSupportedVersion: Int16 = 0

        package init() {}

        package init(minSupportedVersion: Int16 = 0, maxSupportedVersion: Int16 = 0) {
            self.minSupportedVersion = minSupportedVersion
            self.maxSupportedVersion = maxSupportedVersion
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            minSupportedVersion = reader.int16()
            maxSupportedVersion = reader.int16()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int16(minSupportedVersion)
            writer.int16(maxSupportedVersion)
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
