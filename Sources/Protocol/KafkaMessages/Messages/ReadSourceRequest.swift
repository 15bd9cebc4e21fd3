// swift-format-ignore-file
// Written by MessageCompiler from Schema/10074_ReadSource.txt.
package import Bytes

/// The request of ReadSource.
package struct ReadSourceRequest: RequestMessage {
    package typealias Response = ReadSourceResponse
    package static var apiKey: Int16 { 10074 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var topicId: Uuid = .zero
    package var firstEpoch: Int32 = -1
    package var maxWaitMs: Int32 = 0
    package var partitions: [Partitions] = []

    package init() {}

    package init(topicId: Uuid = .zero, firstEpoch: Int32 = -1, maxWaitMs: Int32 = 0, partitions: [Partitions] = []) {
        self.topicId = topicId
        self.firstEpoch = firstEpoch
        self.maxWaitMs = maxWaitMs
        self.partitions = partitions
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        topicId = reader.uuid()
        firstEpoch = reader.int32()
        maxWaitMs = reader.int32()
        partitions = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.uuid(topicId)
        writer.int32(firstEpoch)
        writer.int32(maxWaitMs)
        writer.structs(partitions, true, version)
        writer.noTags(true)
    }

    /// What one of `partitions` holds.
    package struct Partitions: Fields {
        package var index: Int32 = 0
        package var leaderEpoch: Int32 = 0
        package var offset: Int64 = 0
        package var committedEnd: Int64 = 0
        package var rowBytes: Int32 = 0
        package var expired: [Expired] = []

        package init() {}

        package init(index: Int32 = 0, leaderEpoch: Int32 = 0, offset: Int64 = 0, committedEnd: Int64 = 0, rowBytes: Int32 = 0, expired: [Expired] = []) {
            self.index = index
            self.leaderEpoch = leaderEpoch
            self.offset = offset
            self.committedEnd = committedEnd
            self.rowBytes = rowBytes
            self.expired = expired
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            index = reader.int32()
            leaderEpoch = reader.int32()
            offset = reader.int64()
            committedEnd = reader.int64()
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 0: rowBytes = reader.int32()
                case 1: expired = reader.structs(true, version)
                default: break
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(index)
            writer.int32(leaderEpoch)
            writer.int64(offset)
            writer.int64(committedEnd)
            var tags = writer.tags()
            if rowBytes != 0 {
                writer.begin(0, &tags)
                writer.int32(rowBytes)
                writer.end(&tags)
            }
            if !expired.isEmpty {
                writer.begin(1, &tags)
                writer.structs(expired, true, version)
                writer.end(&tags)
            }
        }

        /// What one of `expired` holds.
        package struct Expired: Fields {
            package var key: [UInt8] = []
            package var keySchema: [UInt8]? = nil
            package var offset: Int64 = 0

            package init() {}

            package init(key: [UInt8] = [], keySchema: [UInt8]? = nil, offset: Int64 = 0) {
                self.key = key
                self.keySchema = keySchema
                self.offset = offset
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                key = reader.bytes(true)
                keySchema = reader.optionalBytes(true, nullable: true)
                offset = reader.int64()
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.bytes(key, true)
                writer.optionalBytes(keySchema, true, nullable: true)
                writer.int64(offset)
                writer.noTags(true)
            }
        }
    }
}
