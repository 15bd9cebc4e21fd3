// swift-format-ignore-file
// Written by MessageCompiler from Schema/088_StreamsGroupHeartbeat.txt.
package import Bytes

/// The response of StreamsGroupHeartbeat.
package struct StreamsGroupHeartbeatResponse: ResponseMessage {
    package static var apiKey: Int16 { 88 }
    package static var versions: ClosedRange<Int16> { 0...1 }
    package static var flexibleFrom: Int16 { 0 }

    package var throttleTimeMs: Int32 = 0
    package var errorCode: Int16 = 0
    package var errorMessage: String? = nil
    package var memberId: String = ""
    package var memberEpoch: Int32 = 0
    package var heartbeatIntervalMs: Int32 = 0
    /// In versions 0.
    package var acceptableRecoveryLagLegacy: Int32 = 0
    package var taskOffsetIntervalMs: Int32 = 0
    /// In versions 1+.
    package var acceptableRecoveryLag: Int64 = -1
    package var status: [Status]? = []
    package var activeTasks: [StreamsTaskIds]? = nil
    package var standbyTasks: [StreamsTaskIds]? = nil
    package var warmupTasks: [StreamsTaskIds]? = nil
    /// In versions 1+.
    package var topologyDescriptionRequired: Bool = false
    package var endpointInformationEpoch: Int32 = 0
    package var partitionsByUserEndpoint: [PartitionsByUserEndpoint]? = nil

    package init() {}

    package init(throttleTimeMs: Int32 = 0, errorCode: Int16 = 0, errorMessage: String? = nil, memberId: String = "", memberEpoch: Int32 = 0, heartbeatIntervalMs: Int32 = 0, acceptableRecoveryLagLegacy: Int32 = 0, taskOffsetIntervalMs: Int32 = 0, acceptableRecoveryLag: Int64 = -1, status: [Status]? = [], activeTasks: [StreamsTaskIds]? = nil, standbyTasks: [StreamsTaskIds]? = nil, warmupTasks: [StreamsTaskIds]? = nil, topologyDescriptionRequired: Bool = false, endpointInformationEpoch: Int32 = 0, partitionsByUserEndpoint: [PartitionsByUserEndpoint]? = nil) {
        self.throttleTimeMs = throttleTimeMs
        self.errorCode = errorCode
        self.errorMessage = errorMessage
        self.memberId = memberId
        self.memberEpoch = memberEpoch
        self.heartbeatIntervalMs = heartbeatIntervalMs
        self.acceptableRecoveryLagLegacy = acceptableRecoveryLagLegacy
        self.taskOffsetIntervalMs = taskOffsetIntervalMs
        self.acceptableRecoveryLag = acceptableRecoveryLag
        self.status = status
        self.activeTasks = activeTasks
        self.standbyTasks = standbyTasks
        self.warmupTasks = warmupTasks
        self.topologyDescriptionRequired = topologyDescriptionRequired
        self.endpointInformationEpoch = endpointInformationEpoch
        self.partitionsByUserEndpoint = partitionsByUserEndpoint
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        throttleTimeMs = reader.int32()
        errorCode = reader.int16()
        errorMessage = reader.optionalString(true, nullable: true)
        memberId = reader.string(true)
        memberEpoch = reader.int32()
        heartbeatIntervalMs = reader.int32()
        if version <= 0 {
            acceptableRecoveryLagLegacy = reader.int32()
        }
        taskOffsetIntervalMs = reader.int32()
        if version >= 1 {
            acceptableRecoveryLag = reader.int64()
        }
        status = reader.optionalStructs(true, nullable: true, version)
        activeTasks = reader.optionalStructs(true, nullable: true, version)
        standbyTasks = reader.optionalStructs(true, nullable: true, version)
        warmupTasks = reader.optionalStructs(true, nullable: true, version)
        if version >= 1 {
            topologyDescriptionRequired = reader.bool()
        }
        endpointInformationEpoch = reader.int32()
        partitionsByUserEndpoint = reader.optionalStructs(true, nullable: true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(throttleTimeMs)
        writer.errorCode(errorCode)
        writer.optionalString(errorMessage, true, nullable: true)
        writer.string(memberId, true)
        writer.int32(memberEpoch)
        writer.int32(heartbeatIntervalMs)
        if version <= 0 {
            writer.int32(acceptableRecoveryLagLegacy)
        }
        writer.int32(taskOffsetIntervalMs)
        if version >= 1 {
            writer.int64(acceptableRecoveryLag)
        }
        writer.optionalStructs(status, true, nullable: true, version)
        writer.optionalStructs(activeTasks, true, nullable: true, version)
        writer.optionalStructs(standbyTasks, true, nullable: true, version)
        writer.optionalStructs(warmupTasks, true, nullable: true, version)
        if version >= 1 {
            writer.bool(topologyDescriptionRequired)
        }
        writer.int32(endpointInformationEpoch)
        writer.optionalStructs(partitionsByUserEndpoint, true, nullable: true, version)
        writer.noTags(true)
    }

    /// What one of `status` holds.
    package struct Status: Fields {
        package var statusCode: Int8 = 0
        package var statusDetail: String = ""

        package init() {}

        package init(statusCode: Int8 = 0, statusDetail: String = "") {
            self.statusCode = statusCode
            self.statusDetail = statusDetail
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            statusCode = reader.int8()
            statusDetail = reader.string(true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int8(statusCode)
            writer.string(statusDetail, true)
            writer.noTags(true)
        }
    }

    /// What one of `partitionsByUserEndpoint` holds.
    package struct PartitionsByUserEndpoint: Fields {
        package var userEndpoint: StreamsEndpoint = StreamsEndpoint()
        package var activePartitions: [StreamsPartitions] = []
        package var standbyPartitions: [StreamsPartitions] = []

        package init() {}

        package init(userEndpoint: StreamsEndpoint = StreamsEndpoint(), activePartitions: [StreamsPartitions] = [], standbyPartitions: [StreamsPartitions] = []) {
            self.userEndpoint = userEndpoint
            self.activePartitions = activePartitions
            self.standbyPartitions = standbyPartitions
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            userEndpoint = StreamsEndpoint(fieldsFrom: &reader, version: version)
            activePartitions = reader.structs(true, version)
            standbyPartitions = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            userEndpoint.encode(to: &writer, version: version)
            writer.structs(activePartitions, true, version)
            writer.structs(standbyPartitions, true, version)
            writer.noTags(true)
        }
    }
}
