// swift-format-ignore-file
// Written by MessageCompiler from Schema/021_DeleteRecords.txt.
package import Bytes

/// The request of DeleteRecords.
package struct DeleteRecordsRequest: RequestMessage {
    package typealias Response = DeleteRecordsResponse
    package static var apiKey: Int16 { 21 }
    package static var versions: ClosedRange<Int16> { 0...2 }
    package static var flexibleFrom: Int16 { 2 }

    package var topics: [Topics] = []
    package var timeoutMs: Int32 = 0

    package init() {}

    package init(topics: [Topics] = [], timeoutMs: Int32 = 0) {
        self.topics = topics
        self.timeoutMs = timeoutMs
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 2
        topics = reader.structs(flexible, version)
        timeoutMs = reader.int32()
        reader.skipTags(flexible)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 2
        writer.structs(topics, flexible, version)
        writer.int32(timeoutMs)
        writer.noTags(flexible)
    }

    /// What one of `topics` holds.
    package struct Topics: Fields {
        package var name: String = ""
        package var partitions: [Partitions] = []

        package init() {}

        package init(name: String = "", partitions: [Partitions] = []) {
            self.name = name
            self.partitions = partitions
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            let flexible = version >= 2
            name = reader.string(flexible)
            partitions = reader.structs(flexible, version)
            reader.skipTags(flexible)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 2
            writer.string(name, flexible)
            writer.structs(partitions, flexible, version)
            writer.noTags(flexible)
        }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var partitionIndex: Int32 = 0
            package var offset: Int64 = 0

            package init() {}

            package init(partitionIndex: Int32 = 0, offset: Int64 = 0) {
                self.partitionIndex = partitionIndex
                self.offset = offset
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                let flexible = version >= 2
                partitionIndex = reader.int32()
                offset = reader.int64()
                reader.skipTags(flexible)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                let flexible = version >= 2
                writer.int32(partitionIndex)
                writer.int64(offset)
                writer.noTags(flexible)
            }
        }
    }
}
