// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=StreamsCopartitionGroup` hold.
package struct StreamsCopartitionGroup: Fields, Equatable {
    package var sourceTopics: [Int16] = []
    package var sourceTopicRegex: [Int16] = []
    package var repartitionSourceTopics: [Int16] = []

    package init() {}

    package init(sourceTopics: [Int16] = [], sourceTopicRegex: [Int16] = [], repartitionSourceTopics: [Int16] = []) {
        self.sourceTopics = sourceTopics
        self.sourceTopicRegex = sourceTopicRegex
        self.repartitionSourceTopics = repartitionSourceTopics
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        sourceTopics = reader.int16s(true)
        sourceTopicRegex = reader.int16s(true)
        repartitionSourceTopics = reader.int16s(true)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int16s(sourceTopics, true)
        writer.int16s(sourceTopicRegex, true)
        writer.int16s(repartitionSourceTopics, true)
        writer.noTags(true)
    }
}
