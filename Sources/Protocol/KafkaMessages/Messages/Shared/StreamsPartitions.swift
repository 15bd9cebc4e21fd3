// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=StreamsPartitions` hold.
package struct StreamsPartitions: Fields, Equatable {
    package var topic: String = ""
    package var partitions: [Int32] = []

    package init() {}

    package init(topic: String = "", partitions: [Int32] = []) {
        self.topic = topic
        self.partitions = partitions
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        topic = reader.string(true)
        partitions = reader.int32s(true)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(topic, true)
        writer.int32s(partitions, true)
        writer.noTags(true)
    }
}
