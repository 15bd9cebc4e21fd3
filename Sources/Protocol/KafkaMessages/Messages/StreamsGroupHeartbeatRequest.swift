// swift-format-ignore-file
// Written by MessageCompiler from Schema/088_StreamsGroupHeartbeat.txt.
package import Bytes

/// The request of StreamsGroupHeartbeat.
package struct StreamsGroupHeartbeatRequest: RequestMessage {
    package typealias Response = StreamsGroupHeartbeatResponse
    package static var apiKey: Int16 { 88 }
    package static var versions: ClosedRange<Int16> { 0...1 }
    package static var flexibleFrom: Int16 { 0 }

    package var groupId: String = ""
    package var memberId: String = ""
    package var memberEpoch: Int32 = 0
    package var endpointInformationEpoch: Int32 = 0
    package var instanceId: String? = nil
    package var rackId: String? = nil
    package var rebalanceTimeoutMs: Int32 = -1
    package var topology: Topology? = nil
    package var activeTasks: [StreamsTaskIds]? = nil
    package var standbyTasks: [StreamsTaskIds]? = nil
    package var warmupTasks: [StreamsTaskIds]? = nil
    package var processId: String? = nil
    package var userEndpoint: StreamsEndpoint? = nil
    package var clientTags: [StreamsKeyValue]? = nil
    package var taskOffsets: [StreamsTaskOffset]? = nil
    package var taskEndOffsets: [StreamsTaskOffset]? = nil
    package var shutdownApplication: Bool = false

    package init() {}

    package init(groupId: String = "", memberId: String = "", memberEpoch: Int32 = 0, endpointInformationEpoch: Int32 = 0, instanceId: String? = nil, rackId: String? = nil, rebalanceTimeoutMs: Int32 = -1, topology: Topology? = nil, activeTasks: [StreamsTaskIds]? = nil, standbyTasks: [StreamsTaskIds]? = nil, warmupTasks: [StreamsTaskIds]? = nil, processId: String? = nil, userEndpoint: StreamsEndpoint? = nil, clientTags: [StreamsKeyValue]? = nil, taskOffsets: [StreamsTaskOffset]? = nil, taskEndOffsets: [StreamsTaskOffset]? = nil, shutdownApplication: Bool = false) {
        self.groupId = groupId
        self.memberId = memberId
        self.memberEpoch = memberEpoch
        self.endpointInformationEpoch = endpointInformationEpoch
        self.instanceId = instanceId
        self.rackId = rackId
        self.rebalanceTimeoutMs = rebalanceTimeoutMs
        self.topology = topology
        self.activeTasks = activeTasks
        self.standbyTasks = standbyTasks
        self.warmupTasks = warmupTasks
        self.processId = processId
        self.userEndpoint = userEndpoint
        self.clientTags = clientTags
        self.taskOffsets = taskOffsets
        self.taskEndOffsets = taskEndOffsets
        self.shutdownApplication = shutdownApplication
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        groupId = reader.string(true)
        memberId = reader.string(true)
        memberEpoch = reader.int32()
        endpointInformationEpoch = reader.int32()
        instanceId = reader.optionalString(true, nullable: true)
        rackId = reader.optionalString(true, nullable: true)
        rebalanceTimeoutMs = reader.int32()
        topology = reader.optionalStruct(version)
        activeTasks = reader.optionalStructs(true, nullable: true, version)
        standbyTasks = reader.optionalStructs(true, nullable: true, version)
        warmupTasks = reader.optionalStructs(true, nullable: true, version)
        processId = reader.optionalString(true, nullable: true)
        userEndpoint = reader.optionalStruct(version)
        clientTags = reader.optionalStructs(true, nullable: true, version)
        taskOffsets = reader.optionalStructs(true, nullable: true, version)
        taskEndOffsets = reader.optionalStructs(true, nullable: true, version)
        shutdownApplication = reader.bool()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(groupId, true)
        writer.string(memberId, true)
        writer.int32(memberEpoch)
        writer.int32(endpointInformationEpoch)
        writer.optionalString(instanceId, true, nullable: true)
        writer.optionalString(rackId, true, nullable: true)
        writer.int32(rebalanceTimeoutMs)
        writer.optionalStruct(topology, version)
        writer.optionalStructs(activeTasks, true, nullable: true, version)
        writer.optionalStructs(standbyTasks, true, nullable: true, version)
        writer.optionalStructs(warmupTasks, true, nullable: true, version)
        writer.optionalString(processId, true, nullable: true)
        writer.optionalStruct(userEndpoint, version)
        writer.optionalStructs(clientTags, true, nullable: true, version)
        writer.optionalStructs(taskOffsets, true, nullable: true, version)
        writer.optionalStructs(taskEndOffsets, true, nullable: true, version)
        writer.bool(shutdownApplication)
        writer.noTags(true)
    }

    /// What `topology` holds.
    package struct Topology: Fields {
        package var epoch: Int32 = 0
        package var subtopologies: [StreamsSubtopology] = []

        package init() {}

        package init(epoch: Int32 = 0, subtopologies: [StreamsSubtopology] = []) {
            self.epoch = epoch
            self.subtopologies = subtopologies
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            epoch = reader.int32()
            subtopologies = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(epoch)
            writer.structs(subtopologies, true, version)
            writer.noTags(true)
        }
    }
}
