// swift-format-ignore-file
// Written by MessageCompiler from Schema/002_ListOffsets.txt.
package import Bytes

/// The response of ListOffsets.
package struct ListOffsetsResponse: ResponseMessage {
    package static var apiKey: Int16 { 2 }
    package static var versions: ClosedRange<Int16> { 1...11 }
    package static var flexibleFrom: Int16 { 6 }

    /// In versions 2+.
    package var throttleTimeMs: Int32 = 0
    package var topics: [Topics] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, topics: [Topics] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.topics = topics
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 6
        if version >= 2 {
            throttleTimeMs = reader.int32()
        }
        topics = reader.structs(flexible, version)
        reader.skipTags(flexible)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 6
        if version >= 2 {
            writer.int32(throttleTimeMs)
        }
        writer.structs(topics, flexible, version)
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
            let flexible = version >= 6
            name = reader.string(flexible)
            partitions = reader.structs(flexible, version)
            reader.skipTags(flexible)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 6
            writer.string(name, flexible)
            writer.structs(partitions, flexible, version)
            writer.noTags(flexible)
        }

        /// What one of `partitions` holds.
        package struct Partitions: Fields {
            package var partitionIndex: Int32 = 0
            package var errorCode: Int16 = 0
            package var timestamp: Int64 = -1
            package var offset: Int64 = -1
            /// In versions 4+.
            package var leaderEpoch: Int32 = -1
            /// In versions 6+.
            package var backlogs: [Backlogs] = []

            package init() {}

            package init(partitionIndex: Int32 = 0, errorCode: Int16 = 0, timestamp: Int64 = -1, offset: Int64 = -1, leaderEpoch: Int32 = -1, backlogs: [Backlogs] = []) {
                self.partitionIndex = partitionIndex
                self.errorCode = errorCode
                self.timestamp = timestamp
                self.offset = offset
                self.leaderEpoch = leaderEpoch
                self.backlogs = backlogs
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                let flexible = version >= 6
                partitionIndex = reader.int32()
                errorCode = reader.int16()
                timestamp = reader.int64()
                offset = reader.int64()
                if version >= 4 {
                    leaderEpoch = reader.int32()
                }
                if flexible {
                    var tags = reader.tags()
                    while let tag = reader.next(&tags) {
                        switch tag {
                        case 10000: backlogs = reader.structs(true, version)
                        default: break
                        }
                    }
                }
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                let flexible = version >= 6
                writer.int32(partitionIndex)
                writer.errorCode(errorCode)
                writer.int64(timestamp)
                writer.int64(offset)
                if version >= 4 {
                    writer.int32(leaderEpoch)
                }
                if flexible {
                    var tags = writer.tags()
                    if !backlogs.isEmpty {
                        writer.begin(10000, &tags)
                        writer.structs(backlogs, true, version)
                        writer.end(&tags)
                    }
                }
            }

            /// What one of `backlogs` holds.
            package struct Backlogs: Fields {
                package var readerOffset: Int64 = 0
                package var startOffset: Int64 = 0
                package var endOffset: Int64 = 0
                package var unread: Int64 = 0
                package var isExact: Bool = false
                package var firstTimeMs: Int64 = -1

                package init() {}

                package init(readerOffset: Int64 = 0, startOffset: Int64 = 0, endOffset: Int64 = 0, unread: Int64 = 0, isExact: Bool = false, firstTimeMs: Int64 = -1) {
                    self.readerOffset = readerOffset
                    self.startOffset = startOffset
                    self.endOffset = endOffset
                    self.unread = unread
                    self.isExact = isExact
                    self.firstTimeMs = firstTimeMs
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    readerOffset = reader.int64()
                    startOffset = reader.int64()
                    endOffset = reader.int64()
                    unread = reader.int64()
                    isExact = reader.bool()
                    firstTimeMs = reader.int64()
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.int64(readerOffset)
                    writer.int64(startOffset)
                    writer.int64(endOffset)
                    writer.int64(unread)
                    writer.bool(isExact)
                    writer.int64(firstTimeMs)
                    writer.noTags(true)
                }
            }
        }
    }
}
