// swift-format-ignore-file
// Written by MessageCompiler from Schema/089_StreamsGroupDescribe.txt.
package import Bytes

/// The response of StreamsGroupDescribe.
package struct StreamsGroupDescribeResponse: ResponseMessage {
    package static var apiKey: Int16 { 89 }
    package static var versions: ClosedRange<Int16> { 0...1 }
    package static var flexibleFrom: Int16 { 0 }

    package var throttleTimeMs: Int32 = 0
    package var groups: [Groups] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, groups: [Groups] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.groups = groups
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        throttleTimeMs = reader.int32()
        groups = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(throttleTimeMs)
        writer.structs(groups, true, version)
        writer.noTags(true)
    }

    /// What one of `groups` holds.
    package struct Groups: Fields {
        package var errorCode: Int16 = 0
        package var errorMessage: String? = nil
        package var groupId: String = ""
        package var groupState: String = ""
        package var groupEpoch: Int32 = 0
        package var assignmentEpoch: Int32 = 0
        package var topology: Topology? = nil
        package var members: [Members] = []
        package var authorizedOperations: Int32 = -2147483648
        /// In versions 1+.
        package var topologyDescription: TopologyDescription? = nil
        /// In versions 1+.
        package var topologyDescriptionStatus: Int8 = 0
        /// In versions 1+.
        package var assignorName: String? = nil

        package init() {}

        package init(errorCode: Int16 = 0, errorMessage: String? = nil, groupId: String = "", groupState: String = "", groupEpoch: Int32 = 0, assignmentEpoch: Int32 = 0, topology: Topology? = nil, members: [Members] = [], authorizedOperations: Int32 = -2147483648, topologyDescription: TopologyDescription? = nil, topologyDescriptionStatus: Int8 = 0, assignorName: String? = nil) {
            self.errorCode = errorCode
            self.errorMessage = errorMessage
            self.groupId = groupId
            self.groupState = groupState
            self.groupEpoch = groupEpoch
            self.assignmentEpoch = assignmentEpoch
            self.topology = topology
            self.members = members
            self.authorizedOperations = authorizedOperations
            self.topologyDescription = topologyDescription
            self.topologyDescriptionStatus = topologyDescriptionStatus
            self.assignorName = assignorName
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            errorCode = reader.int16()
            errorMessage = reader.optionalString(true, nullable: true)
            groupId = reader.string(true)
            groupState = reader.string(true)
            groupEpoch = reader.int32()
            assignmentEpoch = reader.int32()
            topology = reader.optionalStruct(version)
            members = reader.structs(true, version)
            authorizedOperations = reader.int32()
            if version >= 1 {
                topologyDescription = reader.optionalStruct(version)
                topologyDescriptionStatus = reader.int8()
                assignorName = reader.optionalString(true, nullable: true)
            }
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.errorCode(errorCode)
            writer.optionalString(errorMessage, true, nullable: true)
            writer.string(groupId, true)
            writer.string(groupState, true)
            writer.int32(groupEpoch)
            writer.int32(assignmentEpoch)
            writer.optionalStruct(topology, version)
            writer.structs(members, true, version)
            writer.int32(authorizedOperations)
            if version >= 1 {
                writer.optionalStruct(topologyDescription, version)
                writer.int8(topologyDescriptionStatus)
                writer.optionalString(assignorName, true, nullable: true)
            }
            writer.noTags(true)
        }

        /// What `topology` holds.
        package struct Topology: Fields {
            package var epoch: Int32 = 0
            package var subtopologies: [Subtopologies]? = nil

            package init() {}

            package init(epoch: Int32 = 0, subtopologies: [Subtopologies]? = nil) {
                self.epoch = epoch
                self.subtopologies = subtopologies
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                epoch = reader.int32()
                subtopologies = reader.optionalStructs(true, nullable: true, version)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int32(epoch)
                writer.optionalStructs(subtopologies, true, nullable: true, version)
                writer.noTags(true)
            }

            /// What one of `subtopologies` holds.
            package struct Subtopologies: Fields {
                package var subtopologyId: String = ""
                package var sourceTopics: [String] = []
                package var repartitionSinkTopics: [String] = []
                package var stateChangelogTopics: [StreamsTopicInfo] = []
                package var repartitionSourceTopics: [StreamsTopicInfo] = []

                package init() {}

                package init(subtopologyId: String = "", sourceTopics: [String] = [], repartitionSinkTopics: [String] = [], stateChangelogTopics: [StreamsTopicInfo] = [], repartitionSourceTopics: [StreamsTopicInfo] = []) {
                    self.subtopologyId = subtopologyId
                    self.sourceTopics = sourceTopics
                    self.repartitionSinkTopics = repartitionSinkTopics
                    self.stateChangelogTopics = stateChangelogTopics
                    self.repartitionSourceTopics = repartitionSourceTopics
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    subtopologyId = reader.string(true)
                    sourceTopics = reader.strings(true)
                    repartitionSinkTopics = reader.strings(true)
                    stateChangelogTopics = reader.structs(true, version)
                    repartitionSourceTopics = reader.structs(true, version)
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.string(subtopologyId, true)
                    writer.strings(sourceTopics, true)
                    writer.strings(repartitionSinkTopics, true)
                    writer.structs(stateChangelogTopics, true, version)
                    writer.structs(repartitionSourceTopics, true, version)
                    writer.noTags(true)
                }
            }
        }

        /// What one of `members` holds.
        package struct Members: Fields {
            package var memberId: String = ""
            package var memberEpoch: Int32 = 0
            package var instanceId: String? = nil
            package var rackId: String? = nil
            package var clientId: String = ""
            package var clientHost: String = ""
            package var topologyEpoch: Int32 = 0
            package var processId: String = ""
            package var userEndpoint: StreamsEndpoint? = nil
            package var clientTags: [StreamsKeyValue] = []
            package var taskOffsets: [StreamsTaskOffset] = []
            package var taskEndOffsets: [StreamsTaskOffset] = []
            package var assignment: StreamsAssignment = StreamsAssignment()
            package var targetAssignment: StreamsAssignment = StreamsAssignment()
            package var isClassic: Bool = false

            package init() {}

            package init(memberId: String = "", memberEpoch: Int32 = 0, instanceId: String? = nil, rackId: String? = nil, clientId: String = "", clientHost: String = "", topologyEpoch: Int32 = 0, processId: String = "", userEndpoint: StreamsEndpoint? = nil, clientTags: [StreamsKeyValue] = [], taskOffsets: [StreamsTaskOffset] = [], taskEndOffsets: [StreamsTaskOffset] = [], assignment: StreamsAssignment = StreamsAssignment(), targetAssignment: StreamsAssignment = StreamsAssignment(), isClassic: Bool = false) {
                self.memberId = memberId
                self.memberEpoch = memberEpoch
                self.instanceId = instanceId
                self.rackId = rackId
                self.clientId = clientId
                self.clientHost = clientHost
                self.topologyEpoch = topologyEpoch
                self.processId = processId
                self.userEndpoint = userEndpoint
                self.clientTags = clientTags
                self.taskOffsets = taskOffsets
                self.taskEndOffsets = taskEndOffsets
                self.assignment = assignment
                self.targetAssignment = targetAssignment
                self.isClassic = isClassic
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                memberId = reader.string(true)
                memberEpoch = reader.int32()
                instanceId = reader.optionalString(true, nullable: true)
                rackId = reader.optionalString(true, nullable: true)
                clientId = reader.string(true)
                clientHost = reader.string(true)
                topologyEpoch = reader.int32()
                processId = reader.string(true)
                userEndpoint = reader.optionalStruct(version)
                clientTags = reader.structs(true, version)
                taskOffsets = reader.structs(true, version)
                taskEndOffsets = reader.structs(true, version)
                assignment = StreamsAssignment(fieldsFrom: &reader, version: version)
                targetAssignment = StreamsAssignment(fieldsFrom: &reader, version: version)
                isClassic = reader.bool()
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.string(memberId, true)
                writer.int32(memberEpoch)
                writer.optionalString(instanceId, true, nullable: true)
                writer.optionalString(rackId, true, nullable: true)
                writer.string(clientId, true)
                writer.string(clientHost, true)
                writer.int32(topologyEpoch)
                writer.string(processId, true)
                writer.optionalStruct(userEndpoint, version)
                writer.structs(clientTags, true, version)
                writer.structs(taskOffsets, true, version)
                writer.structs(taskEndOffsets, true, version)
                assignment.encode(to: &writer, version: version)
                targetAssignment.encode(to: &writer, version: version)
                writer.bool(isClassic)
                writer.noTags(true)
            }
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
}
