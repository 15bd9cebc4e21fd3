// swift-format-ignore-file
// Written by MessageCompiler from Schema/028_TxnOffsetCommit.txt.
package import Bytes

/// The response of TxnOffsetCommit.
package struct TxnOffsetCommitResponse: ResponseMessage {
    package static var apiKey: Int16 { 28 }
    package static var versions: ClosedRange<Int16> { 0...6 }
    package static var flexibleFrom: Int16 { 3 }

    package var throttleTimeMs: Int32 = 0
    package var topics: [Topics] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, topics: [Topics] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.topics = topics
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 3
        throttleTimeMs = reader.int32()
        topics = reader.structs(flexible, version)
        reader.skipTags(flexible)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 3
        writer.int32(throttleTimeMs)
        writer.structs(topics, flexible, version)
        writer.noTags(flexible)
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
        /// In versions 0-5.
        package var name: String = ""
        /// In versions 6+.
        package var topicId: Uuid = .zero
        package var partitions: [Partitions] = []

        package init() {}

        package init(name: String = "", topicId: Uuid = .zero, partitions: [Partitions] = []) {
            self.name = name
            self.topicId = topicId
            self.partitions = partitions
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            let flexible = version >= 3
            if version <= 5 {
                name = reader.string(flexible)
            }
            if version >= 6 {
                topicId = reader.uuid()
            }
            partitions = reader.structs(flexible, version)
            reader.skipTags(flexible)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 3
            if version <= 5 {
                writer.string(name, flexible)
            }
            if version >= 6 {
                writer.uuid(topicId)
            }
            writer.structs(partitions, flexible, version)
            writer.noTags(flexible)
        }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var partitionIndex: Int32 = 0
            package var errorCode: Int16 = 0

            package init() {}

            package init(partitionIndex: Int32 = 0, errorCode: Int16 = 0) {
                self.partitionIndex = partitionIndex
                self.errorCode = errorCode
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                let flexible = version >= 3
                partitionIndex = reader.int32()
                errorCode = reader.int16()
                reader.skipTags(flexible)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                let flexible = version >= 3
                writer.int32(partitionIndex)
                writer.errorCode(errorCode)
                writer.noTags(flexible)
            }
        }
    }
}
