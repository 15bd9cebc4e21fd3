// swift-format-ignore-file
// Written by MessageCompiler from Schema/078_ShareFetch.txt.
package import Bytes

/// The response of ShareFetch.
package struct ShareFetchResponse: ResponseMessage {
    package static var apiKey: Int16 { 78 }
    package static var versions: ClosedRange<Int16> { 1...2 }
    package static var flexibleFrom: Int16 { 1 }

    package var throttleTimeMs: Int32 = 0
    package var errorCode: Int16 = 0
    package var errorMessage: String? = nil
    package var acquisitionLockTimeoutMs: Int32 = 0
    package var responses: [Responses] = []
    package var nodeEndpoints: [NodeEndpoints] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, errorCode: Int16 = 0, errorMessage: String? = nil, acquisitionLockTimeoutMs: Int32 = 0, responses: [Responses] = [], nodeEndpoints: [NodeEndpoints] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.errorCode = errorCode
        self.errorMessage = errorMessage
        self.acquisitionLockTimeoutMs = acquisitionLockTimeoutMs
        self.responses = responses
        self.nodeEndpoints = nodeEndpoints
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        throttleTimeMs = reader.int32()
        errorCode = reader.int16()
        errorMessage = reader.optionalString(true, nullable: true)
        acquisitionLockTimeoutMs = reader.int32()
        responses = reader.structs(true, version)
        nodeEndpoints = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(throttleTimeMs)
        writer.errorCode(errorCode)
        writer.optionalString(errorMessage, true, nullable: true)
        writer.int32(acquisitionLockTimeoutMs)
        writer.structs(responses, true, version)
        writer.structs(nodeEndpoints, true, version)
        writer.noTags(true)
    }

    /// What one of `responses` holds.
    package struct Responses: Fields {
        package var topicId: Uuid = .zero
        package var partitions: [Partitions] = []

        package init() {}

        package init(topicId: Uuid = .zero, partitions: [Partitions] = []) {
            self.topicId = topicId
            self.partitions = partitions
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            topicId = reader.uuid()
            partitions = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(topicId)
            writer.structs(partitions, true, version)
            writer.noTags(true)
        }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var partitionIndex: Int32 = 0
            package var errorCode: Int16 = 0
            package var errorMessage: String? = nil
            package var acknowledgeErrorCode: Int16 = 0
            package var acknowledgeErrorMessage: String? = nil
            package var currentLeader: CurrentLeader = CurrentLeader()
            package var records: Records = .empty
            package var acquiredRecords: [AcquiredRecords] = []

            package init() {}

            package init(partitionIndex: Int32 = 0, errorCode: Int16 = 0, errorMessage: String? = nil, acknowledgeErrorCode: Int16 = 0, acknowledgeErrorMessage: String? = nil, currentLeader: CurrentLeader = CurrentLeader(), records: Records = .empty, acquiredRecords: [AcquiredRecords] = []) {
                self.partitionIndex = partitionIndex
                self.errorCode = errorCode
                self.errorMessage = errorMessage
                self.acknowledgeErrorCode = acknowledgeErrorCode
                self.acknowledgeErrorMessage = acknowledgeErrorMessage
                self.currentLeader = currentLeader
                self.records = records
                self.acquiredRecords = acquiredRecords
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                partitionIndex = reader.int32()
                errorCode = reader.int16()
                errorMessage = reader.optionalString(true, nullable: true)
                acknowledgeErrorCode = reader.int16()
                acknowledgeErrorMessage = reader.optionalString(true, nullable: true)
                currentLeader = CurrentLeader(fieldsFrom: &reader, version: version)
                records = reader.records(true, nullable: false)
                acquiredRecords = reader.structs(true, version)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(partitionIndex)
                writer.errorCode(errorCode)
                writer.optionalString(errorMessage, true, nullable: true)
                writer.int16(acknowledgeErrorCode)
                writer.optionalString(acknowledgeErrorMessage, true, nullable: true)
                currentLeader.encode(to: &writer, version: version)
                writer.records(records, true, nullable: false)
                writer.structs(acquiredRecords, true, version)
                writer.noTags(true)
            }

            /// What `currentLeader` holds.
            package struct CurrentLeader: Fields {
                package var leaderId: Int32 = 0
                package var leaderEpoch: Int32 = 0

                package init() {}

                package init(leaderId: Int32 = 0, leaderEpoch: Int32 = 0) {
                    self.leaderId = leaderId
                    self.leaderEpoch = leaderEpoch
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    leaderId = reader.int32()
                    leaderEpoch = reader.int32()
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.int32(leaderId)
                    writer.int32(leaderEpoch)
                    writer.noTags(true)
                }
            }

            /// What one of `acquiredRecords` holds.
            package struct AcquiredRecords: Fields {
                package var firstOffset: Int64 = 0
                package var lastOffset: Int64 = 0
                package var deliveryCount: Int16 = 0

                package init() {}

                package init(firstOffset: Int64 = 0, lastOffset: Int64 = 0, deliveryCount: Int16 = 0) {
                    self.firstOffset = firstOffset
                    self.lastOffset = lastOffset
                    self.deliveryCount = deliveryCount
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    firstOffset = reader.int64()
                    lastOffset = reader.int64()
                    deliveryCount = reader.int16()
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.int64(firstOffset)
                    writer.int64(lastOffset)
                    writer.int16(deliveryCount)
                    writer.noTags(true)
                }
            }
        }
    }

    /// What one of `nodeEndpoints` holds.
    package struct NodeEndpoints: Fields {
        package var nodeId: Int32 = 0
        package var host: String = ""
        package var port: Int32 = 0
        package var rack: String? = nil

        package init() {}

        package init(nodeId: Int32 = 0, host: String = "", port: Int32 = 0, rack: String? = nil) {
            self.nodeId = nodeId
            self.host = host
            self.port = port
            self.rack = rack
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            nodeId = reader.int32()
            host = reader.string(true)
            port = reader.int32()
            rack = reader.optionalString(true, nullable: true)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(nodeId)
            writer.string(host, true)
            writer.int32(port)
            writer.optionalString(rack, true, nullable: true)
            writer.noTags(true)
        }
    }
}
