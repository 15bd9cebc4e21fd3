// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=StreamsTaskIds` hold.
package struct StreamsTaskIds: Fields, Equatable {
    package var subtopologyId: String = ""
    package var partitions: [Int32] = []

    package init() {}

    package init(subtopologyId: String = "", partitions: [Int32] = []) {
        self.subtopologyId = subtopologyId
        self.partitions = partitions
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        subtopologyId = reader.string(true)
        partitions = reader.int32s(true)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(subtopologyId, true)
        writer.int32s(partitions, true)
        writer.noTags(true)
    }
}
