// swift-format-ignore-file
// Written by MessageCompiler from Schema/073_AssignReplicasToDirs.txt.
package import Bytes

/// The response of AssignReplicasToDirs.
package struct AssignReplicasToDirsResponse: ResponseMessage {
    package static var apiKey: Int16 { 73 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var throttleTimeMs: Int32 = 0
    package var errorCode: Int16 = 0
    package var directories: [Directories] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, errorCode: Int16 = 0, directories: [Directories] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.errorCode = errorCode
        self.directories = directories
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        throttleTimeMs = reader.int32()
        errorCode = reader.int16()
        directories = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(throttleTimeMs)
        writer.errorCode(errorCode)
        writer.structs(directories, true, version)
        writer.noTags(true)
    }

    /// What one of `directories` holds.
    package struct Directories: Fields {
        package var id: Uuid = .zero
        package var topics: [Topics] = []

        package init() {}

        package init(id: Uuid = .zero, topics: [Topics] = []) {
            self.id = id
            self.topics = topics
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            id = reader.uuid()
            topics = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.uuid(id)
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
                package var errorCode: Int16 = 0

                package init() {}

                package init(partitionIndex: Int32 = 0, errorCode: Int16 = 0) {
                    self.partitionIndex = partitionIndex
                    self.errorCode = errorCode
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    partitionIndex = reader.int32()
                    errorCode = reader.int16()
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.int32(partitionIndex)
                    writer.errorCode(errorCode)
                    writer.noTags(true)
                }
            }
        }
    }
}
