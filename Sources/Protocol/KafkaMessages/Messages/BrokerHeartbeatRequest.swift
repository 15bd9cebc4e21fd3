// swift-format-ignore-file
// Written by MessageCompiler from Schema/063_BrokerHeartbeat.txt.
package import Bytes

/// The request of BrokerHeartbeat.
package struct BrokerHeartbeatRequest: RequestMessage {
    package typealias Response = BrokerHeartbeatResponse
    package static var apiKey: Int16 { 63 }
    package static var versions: ClosedRange<Int16> { 0...2 }
    package static var flexibleFrom: Int16 { 0 }

    package var brokerId: Int32 = 0
    package var brokerEpoch: Int64 = -1
    package var currentMetadataOffset: Int64 = 0
    package var wantFence: Bool = false
    package var wantShutDown: Bool = false
    /// In versions 1+.
    package var offlineLogDirs: [Uuid] = []
    /// In versions 2+.
    package var cordonedLogDirs: [Uuid]? = nil
    /// In versions 1+.
    package var troubledLogDirs: [Uuid] = []
    /// In versions 1+.
    package var doubtfulLogDirs: [Uuid] = []
    /// In versions 1+.
    package var failedReplicas: [FailedReplicas] = []
    /// In versions 1+.
    package var isMetadataDoubtful: Bool = false
    /// In versions 1+.
    package var unindexedTopics: [Uuid] = []
    /// In versions 1+.
    package var silentBrokers: [Int32] = []
    /// In versions 1+.
    package var slowBrokers: [Int32] = []

    package init() {}

    package init(brokerId: Int32 = 0, brokerEpoch: Int64 = -1, currentMetadataOffset: Int64 = 0, wantFence: Bool = false, wantShutDown: Bool = false, offlineLogDirs: [Uuid] = [], cordonedLogDirs: [Uuid]? = nil, troubledLogDirs: [Uuid] = [], doubtfulLogDirs: [Uuid] = [], failedReplicas: [FailedReplicas] = [], isMetadataDoubtful: Bool = false, unindexedTopics: [Uuid] = [], silentBrokers: [Int32] = [], slowBrokers: [Int32] = []) {
        self.brokerId = brokerId
        self.brokerEpoch = brokerEpoch
        self.currentMetadataOffset = currentMetadataOffset
        self.wantFence = wantFence
        self.wantShutDown = wantShutDown
        self.offlineLogDirs = offlineLogDirs
        self.cordonedLogDirs = cordonedLogDirs
        self.troubledLogDirs = troubledLogDirs
        self.doubtfulLogDirs = doubtfulLogDirs
        self.failedReplicas = failedReplicas
        self.isMetadataDoubtful = isMetadataDoubtful
        self.unindexedTopics = unindexedTopics
        self.silentBrokers = silentBrokers
        self.slowBrokers = slowBrokers
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        brokerId = reader.int32()
        brokerEpoch = reader.int64()
        currentMetadataOffset = reader.int64()
        wantFence = reader.bool()
        wantShutDown = reader.bool()
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0 where version >= 1: offlineLogDirs = reader.uuids(true)
            case 1 where version >= 2: cordonedLogDirs = reader.optionalUuids(true, nullable: true)
            case 10050 where version >= 1: troubledLogDirs = reader.uuids(true)
            case 10051 where version >= 1: doubtfulLogDirs = reader.uuids(true)
            case 10052 where version >= 1: failedReplicas = reader.structs(true, version)
            case 10053 where version >= 1: isMetadataDoubtful = reader.bool()
            case 10054 where version >= 1: unindexedTopics = reader.uuids(true)
            case 10055 where version >= 1: silentBrokers = reader.int32s(true)
            case 10056 where version >= 1: slowBrokers = reader.int32s(true)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(brokerId)
        writer.int64(brokerEpoch)
        writer.int64(currentMetadataOffset)
        writer.bool(wantFence)
        writer.bool(wantShutDown)
        var tags = writer.tags()
        if version >= 1, !offlineLogDirs.isEmpty {
            writer.begin(0, &tags)
            writer.uuids(offlineLogDirs, true)
            writer.end(&tags)
        }
        if version >= 2, cordonedLogDirs != nil {
            writer.begin(1, &tags)
            writer.optionalUuids(cordonedLogDirs, true, nullable: true)
            writer.end(&tags)
        }
        if version >= 1, !troubledLogDirs.isEmpty {
            writer.begin(10050, &tags)
            writer.uuids(troubledLogDirs, true)
            writer.end(&tags)
        }
        if version >= 1, !doubtfulLogDirs.isEmpty {
            writer.begin(10051, &tags)
            writer.uuids(doubtfulLogDirs, true)
            writer.end(&tags)
        }
        if version >= 1, !failedReplicas.isEmpty {
            writer.begin(10052, &tags)
            writer.structs(failedReplicas, true, version)
            writer.end(&tags)
        }
        if version >= 1, isMetadataDoubtful {
            writer.begin(10053, &tags)
            writer.bool(isMetadataDoubtful)
            writer.end(&tags)
        }
        if version >= 1, !unindexedTopics.isEmpty {
            writer.begin(10054, &tags)
            writer.uuids(unindexedTopics, true)
            writer.end(&tags)
        }
        if version >= 1, !silentBrokers.isEmpty {
            writer.begin(10055, &tags)
            writer.int32s(silentBrokers, true)
            writer.end(&tags)
        }
        if version >= 1, !slowBrokers.isEmpty {
            writer.begin(10056, &tags)
            writer.int32s(slowBrokers, true)
            writer.end(&tags)
        }
    }

    /// What one of `failedReplicas` holds.
    package struct FailedReplicas: Fields {
        package var topicId: Uuid = .zero
        package var partitions: [Int32] = []

        package init() {}

        package init(topicId: Uuid = .zero, partitions: [Int32] = []) {
            self.topicId = topicId
            self.partitions = partitions
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            partitions = reader.int32s(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.int32s(partitions, true)
            writer.noTags(true)
        }
    }
}
