// swift-format-ignore-file
// Written by MessageCompiler from Schema/046_ListPartitionReassignments.txt.
package import Bytes

/// The response of ListPartitionReassignments.
package struct ListPartitionReassignmentsResponse: ResponseMessage {
    package static var apiKey: Int16 { 46 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var throttleTimeMs: Int32 = 0
    package var errorCode: Int16 = 0
    package var errorMessage: String? = ""
    package var topics: [Topics] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, errorCode: Int16 = 0, errorMessage: String? = "", topics: [Topics] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.errorCode = errorCode
        self.errorMessage = errorMessage
        self.topics = topics
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        throttleTimeMs = reader.int32()
        errorCode = reader.int16()
        errorMessage = reader.optionalString(true, nullable: true)
        topics = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(throttleTimeMs)
        writer.errorCode(errorCode)
        writer.optionalString(errorMessage, true, nullable: true)
        writer.structs(topics, true, version)
        writer.noTags(true)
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
            name = reader.string(true)
            partitions = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.string(name, true)
            writer.structs(partitions, true, version)
            writer.noTags(true)
        }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var partitionIndex: Int32 = 0
            package var replicas: [Int32] = []
            package var addingReplicas: [Int32] = []
            package var removingReplicas: [Int32] = []

            package init() {}

            package init(partitionIndex: Int32 = 0, replicas: [Int32] = [], addingReplicas: [Int32] = [], removingReplicas: [Int32] = []) {
                self.partitionIndex = partitionIndex
                self.replicas = replicas
                self.addingReplicas = addingReplicas
                self.removingReplicas = removingReplicas
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                partitionIndex = reader.int32()
                replicas = reader.int32s(true)
                addingReplicas = reader.int32s(true)
                removingReplicas = reader.int32s(true)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(partitionIndex)
                writer.int32s(replicas, true)
                writer.int32s(addingReplicas, true)
                writer.int32s(removingReplicas, true)
                writer.noTags(true)
            }
        }
    }
}
