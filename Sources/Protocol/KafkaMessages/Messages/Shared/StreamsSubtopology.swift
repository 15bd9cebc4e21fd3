// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=StreamsSubtopology` hold.
package struct StreamsSubtopology: Fields, Equatable {
    package var subtopologyId: String = ""
    package var sourceTopics: [String] = []
    package var sourceTopicRegex: [String] = []
    package var stateChangelogTopics: [StreamsTopicInfo] = []
    package var repartitionSinkTopics: [String] = []
    package var repartitionSourceTopics: [StreamsTopicInfo] = []
    package var copartitionGroups: [StreamsCopartitionGroup] = []

    package init() {}

    package init(subtopologyId: String = "", sourceTopics: [String] = [], sourceTopicRegex: [String] = [], stateChangelogTopics: [StreamsTopicInfo] = [], repartitionSinkTopics: [String] = [], repartitionSourceTopics: [StreamsTopicInfo] = [], copartitionGroups: [StreamsCopartitionGroup] = []) {
        self.subtopologyId = subtopologyId
        self.sourceTopics = sourceTopics
        self.sourceTopicRegex = sourceTopicRegex
        self.stateChangelogTopics = stateChangelogTopics
        self.repartitionSinkTopics = repartitionSinkTopics
        self.repartitionSourceTopics = repartitionSourceTopics
        self.copartitionGroups = copartitionGroups
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        subtopologyId = reader.string(true)
        sourceTopics = reader.strings(true)
        sourceTopicRegex = reader.strings(true)
        stateChangelogTopics = reader.structs(true, version)
        repartitionSinkTopics = reader.strings(true)
        repartitionSourceTopics = reader.structs(true, version)
        copartitionGroups = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(subtopologyId, true)
        writer.strings(sourceTopics, true)
        writer.strings(sourceTopicRegex, true)
        writer.structs(stateChangelogTopics, true, version)
        writer.strings(repartitionSinkTopics, true)
        writer.structs(repartitionSourceTopics, true, version)
        writer.structs(copartitionGroups, true, version)
        writer.noTags(true)
    }
}
