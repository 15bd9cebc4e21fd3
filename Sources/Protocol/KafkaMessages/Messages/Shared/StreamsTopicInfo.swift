// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=StreamsTopicInfo` hold.
package struct StreamsTopicInfo: Fields, Equatable {
    package var name: String = ""
    package var partitions: Int32 = 0
    package var replicationFactor: Int16 = 0
    package var topicConfigs: [StreamsKeyValue] = []

    package init() {}

    package init(name: String = "", partitions: Int32 = 0, replicationFactor: Int16 = 0, topicConfigs: [StreamsKeyValue] = []) {
        self.name = name
        self.partitions = partitions
        self.replicationFactor = replicationFactor
        self.topicConfigs = topicConfigs
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        name = reader.string(true)
        partitions = reader.int32()
        replicationFactor = reader.int16()
        topicConfigs = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(name, true)
        writer.int32(partitions)
        writer.int16(replicationFactor)
        writer.structs(topicConfigs, true, version)
        writer.noTags(true)
    }
}
