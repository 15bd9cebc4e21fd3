// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_group_coordinator.txt.
package import Bytes

/// A message of records_group_coordinator.txt.
package struct StreamsGroupMemberMetadataValue: TypedMessage {
    package static var recordType: Int16 { 19 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var instanceId: String? = ""
    package var rackId: String? = ""
    package var clientId: String = ""
    package var clientHost: String = ""
    package var rebalanceTimeoutMs: Int32 = -1
    package var topologyEpoch: Int32 = 0
    package var processId: String = ""
    package var userEndpoint: StreamsEndpoint? = nil
    package var clientTags: [StreamsKeyValue] = []

    package init() {}

    package init(instanceId: String? = "", rackId: String? = "", clientId: String = "", clientHost: String = "", rebalanceTimeoutMs: Int32 = -1, topologyEpoch: Int32 = 0, processId: String = "", userEndpoint: StreamsEndpoint? = nil, clientTags: [StreamsKeyValue] = []) {
        self.instanceId = instanceId
        self.rackId = rackId
        self.clientId = clientId
        self.clientHost = clientHost
        self.rebalanceTimeoutMs = rebalanceTimeoutMs
        self.topologyEpoch = topologyEpoch
        self.processId = processId
        self.userEndpoint = userEndpoint
        self.clientTags = clientTags
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        instanceId = reader.optionalString(true, nullable: true)
        rackId = reader.optionalString(true, nullable: true)
        clientId = reader.string(true)
        clientHost = reader.string(true)
        rebalanceTimeoutMs = reader.int32()
        topologyEpoch = reader.int32()
        processId = reader.string(true)
        userEndpoint = reader.optionalStruct(version)
        clientTags = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.optionalString(instanceId, true, nullable: true)
        writer.optionalString(rackId, true, nullable: true)
        writer.string(clientId, true)
        writer.string(clientHost, true)
        writer.int32(rebalanceTimeoutMs)
        writer.int32(topologyEpoch)
        writer.string(processId, true)
        writer.optionalStruct(userEndpoint, version)
        writer.structs(clientTags, true, version)
        writer.noTags(true)
    }
}
