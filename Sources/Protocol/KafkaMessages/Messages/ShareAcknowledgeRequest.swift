// swift-format-ignore-file
// Written by MessageCompiler from Schema/079_ShareAcknowledge.txt.
package import Bytes

/// The request of ShareAcknowledge.
package struct ShareAcknowledgeRequest: RequestMessage {
    package typealias Response = ShareAcknowledgeResponse
    package static var apiKey: Int16 { 79 }
    package static var versions: ClosedRange<Int16> { 1...2 }
    package static var flexibleFrom: Int16 { 1 }

    package var groupId: String? = nil
    package var memberId: String? = ""
    package var shareSessionEpoch: Int32 = 0
    /// In versions 2+.
    package var isRenewAck: Bool = false
    package var topics: [Topics] = []

    package init() {}

    package init(groupId: String? = nil, memberId: String? = "", shareSessionEpoch: Int32 = 0, isRenewAck: Bool = false, topics: [Topics] = []) {
        self.groupId = groupId
        self.memberId = memberId
        self.shareSessionEpoch = shareSessionEpoch
        self.isRenewAck = isRenewAck
        self.topics = topics
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        groupId = reader.optionalString(true, nullable: true)
        memberId = reader.optionalString(true, nullable: true)
        shareSessionEpoch = reader.int32()
        if version >= 2 {
            isRenewAck = reader.bool()
        }
        topics = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.optionalString(groupId, true, nullable: true)
        writer.optionalString(memberId, true, nullable: true)
        writer.int32(shareSessionEpoch)
        if version >= 2 {
            writer.bool(isRenewAck)
        }
        writer.structs(topics, true, version)
        writer.noTags(true)
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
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
            package var acknowledgementBatches: [AcknowledgementBatches] = []

            package init() {}

            package init(partitionIndex: Int32 = 0, acknowledgementBatches: [AcknowledgementBatches] = []) {
                self.partitionIndex = partitionIndex
                self.acknowledgementBatches = acknowledgementBatches
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                partitionIndex = reader.int32()
                acknowledgementBatches = reader.structs(true, version)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(partitionIndex)
                writer.structs(acknowledgementBatches, true, version)
                writer.noTags(true)
            }

            /// What one of `acknowledgementBatches` holds.
            package struct AcknowledgementBatches: Fields {
                package var firstOffset: Int64 = 0
                package var lastOffset: Int64 = 0
                package var acknowledgeTypes: [Int8] = []

                package init() {}

                package init(firstOffset: Int64 = 0, lastOffset: Int64 = 0, acknowledgeTypes: [Int8] = []) {
                    self.firstOffset = firstOffset
                    self.lastOffset = lastOffset
                    self.acknowledgeTypes = acknowledgeTypes
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    firstOffset = reader.int64()
                    lastOffset = reader.int64()
                    acknowledgeTypes = reader.int8s(true)
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.int64(firstOffset)
                    writer.int64(lastOffset)
                    writer.int8s(acknowledgeTypes, true)
                    writer.noTags(true)
                }
            }
        }
    }
}
