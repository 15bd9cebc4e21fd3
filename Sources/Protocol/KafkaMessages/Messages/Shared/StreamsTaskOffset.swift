// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=StreamsTaskOffset` hold.
package struct StreamsTaskOffset: Fields, Equatable {
    package var subtopologyId: String = ""
    package var partition: Int32 = 0
    package var offset: Int64 = 0

    package init() {}

    package init(subtopologyId: String = "", partition: Int32 = 0, offset: Int64 = 0) {
        self.subtopologyId = subtopologyId
        self.partition = partition
        self.offset = offset
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        subtopologyId = reader.string(true)
        partition = reader.int32()
        offset = reader.int64()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(subtopologyId, true)
        writer.int32(partition)
        writer.int64(offset)
        writer.noTags(true)
    }
}
