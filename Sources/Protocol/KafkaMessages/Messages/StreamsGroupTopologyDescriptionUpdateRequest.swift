// swift-format-ignore-file
// Written by MessageCompiler from Schema/093_StreamsGroupTopologyDescriptionUpdate.txt.
package import Bytes

/// The request of StreamsGroupTopologyDescriptionUpdate.
package struct StreamsGroupTopologyDescriptionUpdateRequest: RequestMessage {
    package typealias Response = StreamsGroupTopologyDescriptionUpdateResponse
    package static var apiKey: Int16 { 93 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var groupId: String = ""
    package var memberId: String = ""
    package var topologyEpoch: Int32 = 0
    package var topologyDescription: TopologyDescription = TopologyDescription()

    package init() {}

    package init(groupId: String = "", memberId: String = "", topologyEpoch: Int32 = 0, topologyDescription: TopologyDescription = TopologyDescription()) {
        self.groupId = groupId
        self.memberId = memberId
        self.topologyEpoch = topologyEpoch
        self.topologyDescription = topologyDescription
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        groupId = reader.string(true)
        memberId = reader.string(true)
        topologyEpoch = reader.int32()
        topologyDescription = TopologyDescription(fieldsFrom: &reader, version: version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(groupId, true)
        writer.string(memberId, true)
        writer.int32(topologyEpoch)
        topologyDescription.encode(to: &writer, version: version)
        writer.noTags(true)
    }

    /// What `topologyDescription` holds.
    package struct TopologyDescription: Fields {
        package var subtopologies: [Subtopologies] = []
        package var globalStores: [GlobalStores] = []

        package init() {}

        package init(subtopologies: [Subtopologies] = [], globalStores: [GlobalStores] = []) {
            self.subtopologies = subtopologies
            self.globalStores = globalStores
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            subtopologies = reader.structs(true, version)
            globalStores = reader.structs(true, version)
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.structs(subtopologies, true, version)
            writer.structs(globalStores, true, version)
            writer.noTags(true)
        }

        /// What one of `subtopologies` holds.
        package struct Subtopologies: Fields {
            package var subtopologyId: String = ""
            package var nodes: [Nodes] = []

            package init() {}

            package init(subtopologyId: String = "", nodes: [Nodes] = []) {
                self.subtopologyId = subtopologyId
                self.nodes = nodes
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                subtopologyId = reader.string(true)
                nodes = reader.structs(true, version)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.string(subtopologyId, true)
                writer.structs(nodes, true, version)
                writer.noTags(true)
            }

            /// What one of `nodes` holds.
            package struct Nodes: Fields {
                package var name: String = ""
                package var nodeType: Int8 = 0
                package var sourceTopics: [String] = []
                package var sinkTopic: String? = nil
                package var stores: [String] = []
                package var successors: [String] = []

                package init() {}

                package init(name: String = "", nodeType: Int8 = 0, sourceTopics: [String] = [], sinkTopic: String? = nil, stores: [String] = [], successors: [String] = []) {
                    self.name = name
                    self.nodeType = nodeType
                    self.sourceTopics = sourceTopics
                    self.sinkTopic = sinkTopic
                    self.stores = stores
                    self.successors = successors
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    name = reader.string(true)
                    nodeType = reader.int8()
                    sourceTopics = reader.strings(true)
                    sinkTopic = reader.optionalString(true, nullable: true)
                    stores = reader.strings(true)
                    successors = reader.strings(true)
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.string(name, true)
                    writer.int8(nodeType)
                    writer.strings(sourceTopics, true)
                    writer.optionalString(sinkTopic, true, nullable: true)
                    writer.strings(stores, true)
                    writer.strings(successors, true)
                    writer.noTags(true)
                }
            }
        }

        /// What one of `globalStores` holds.
        package struct GlobalStores: Fields {
            package var source: Source = Source()
            package var processor: Processor = Processor()

            package init() {}

            package init(source: Source = Source(), processor: Processor = Processor()) {
                self.source = source
                self.processor = processor
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                source = Source(fieldsFrom: &reader, version: version)
                processor = Processor(fieldsFrom: &reader, version: version)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                source.encode(to: &writer, version: version)
                processor.encode(to: &writer, version: version)
                writer.noTags(true)
            }

            /// What `source` holds.
            package struct Source: Fields {
                package var name: String = ""
                package var nodeType: Int8 = 0
                package var sourceTopics: [String] = []
                package var sinkTopic: String? = nil
                package var stores: [String] = []
                package var successors: [String] = []

                package init() {}

                package init(name: String = "", nodeType: Int8 = 0, sourceTopics: [String] = [], sinkTopic: String? = nil, stores: [String] = [], successors: [String] = []) {
                    self.name = name
                    self.nodeType = nodeType
                    self.sourceTopics = sourceTopics
                    self.sinkTopic = sinkTopic
                    self.stores = stores
                    self.successors = successors
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    name = reader.string(true)
                    nodeType = reader.int8()
                    sourceTopics = reader.strings(true)
                    sinkTopic = reader.optionalString(true, nullable: true)
                    stores = reader.strings(true)
                    successors = reader.strings(true)
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.string(name, true)
                    writer.int8(nodeType)
                    writer.strings(sourceTopics, true)
                    writer.optionalString(sinkTopic, true, nullable: true)
                    writer.strings(stores, true)
                    writer.strings(successors, true)
                    writer.noTags(true)
                }
            }

            /// What `processor` holds.
            package struct Processor: Fields {
                package var name: String = ""
                package var nodeType: Int8 = 0
                package var sourceTopics: [String] = []
                package var sinkTopic: String? = nil
                package var stores: [String] = []
                package var successors: [String] = []

                package init() {}

                package init(name: String = "", nodeType: Int8 = 0, sourceTopics: [String] = [], sinkTopic: String? = nil, stores: [String] = [], successors: [String] = []) {
                    self.name = name
                    self.nodeType = nodeType
                    self.sourceTopics = sourceTopics
                    self.sinkTopic = sinkTopic
                    self.stores = stores
                    self.successors = successors
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    name = reader.string(true)
                    nodeType = reader.int8()
                    sourceTopics = reader.strings(true)
                    sinkTopic = reader.optionalString(true, nullable: true)
                    stores = reader.strings(true)
                    successors = reader.strings(true)
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.string(name, true)
                    writer.int8(nodeType)
                    writer.strings(sourceTopics, true)
                    writer.optionalString(sinkTopic, true, nullable: true)
                    writer.strings(stores, true)
                    writer.strings(successors, true)
                    writer.noTags(true)
                }
            }
        }
    }
}
