// swift-format-ignore-file
// Written by MessageCompiler from Schema/077_ShareGroupDescribe.txt.
package import Bytes

/// The response of ShareGroupDescribe.
package struct ShareGroupDescribeResponse: ResponseMessage {
    package static var apiKey: Int16 { 77 }
    package static var versions: ClosedRange<Int16> { 1...1 }
    package static var flexibleFrom: Int16 { 1 }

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
        package var assignorName: String = ""
        package var members: [Members] = []
        package var authorizedOperations: Int32 = -2147483648

        package init() {}

        package init(errorCode: Int16 = 0, errorMessage: String? = nil, groupId: String = "", groupState: String = "", groupEpoch: Int32 = 0, assignmentEpoch: Int32 = 0, assignorName: String = "", members: [Members] = [], authorizedOperations: Int32 = -2147483648) {
            self.errorCode = errorCode
            self.errorMessage = errorMessage
            self.groupId = groupId
            self.groupState = groupState
            self.groupEpoch = groupEpoch
            self.assignmentEpoch = assignmentEpoch
            self.assignorName = assignorName
            self.members = members
            self.authorizedOperations = authorizedOperations
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            errorCode = reader.int16()
            errorMessage = reader.optionalString(true, nullable: true)
            groupId = reader.string(true)
            groupState = reader.string(true)
            groupEpoch = reader.int32()
            assignmentEpoch = reader.int32()
            assignorName = reader.string(true)
            members = reader.structs(true, version)
            authorizedOperations = reader.int32()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.errorCode(errorCode)
            writer.optionalString(errorMessage, true, nullable: true)
            writer.string(groupId, true)
            writer.string(groupState, true)
            writer.int32(groupEpoch)
            writer.int32(assignmentEpoch)
            writer.string(assignorName, true)
            writer.structs(members, true, version)
            writer.int32(authorizedOperations)
            writer.noTags(true)
        }

        /// What one of `members` holds.
        package struct Members: Fields {
            package var memberId: String = ""
            package var rackId: String? = nil
            package var memberEpoch: Int32 = 0
            package var clientId: String = ""
            package var clientHost: String = ""
            package var subscribedTopicNames: [String] = []
            package var assignment: Assignment = Assignment()

            package init() {}

            package init(memberId: String = "", rackId: String? = nil, memberEpoch: Int32 = 0, clientId: String = "", clientHost: String = "", subscribedTopicNames: [String] = [], assignment: Assignment = Assignment()) {
                self.memberId = memberId
                self.rackId = rackId
                self.memberEpoch = memberEpoch
                self.clientId = clientId
                self.clientHost = clientHost
                self.subscribedTopicNames = subscribedTopicNames
                self.assignment = assignment
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                memberId = reader.string(true)
                rackId = reader.optionalString(true, nullable: true)
                memberEpoch = reader.int32()
                clientId = reader.string(true)
                clientHost = reader.string(true)
                subscribedTopicNames = reader.strings(true)
                assignment = Assignment(fieldsFrom: &reader, version: version)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.string(memberId, true)
                writer.optionalString(rackId, true, nullable: true)
                writer.int32(memberEpoch)
                writer.string(clientId, true)
                writer.string(clientHost, true)
                writer.strings(subscribedTopicNames, true)
                assignment.encode(to: &writer, version: version)
                writer.noTags(true)
            }

            /// What `assignment` holds.
            package struct Assignment: Fields {
                package var topicPartitions: [TopicPartitions] = []

                package init() {}

                package init(topicPartitions: [TopicPartitions] = []) {
                    self.topicPartitions = topicPartitions
                }

                @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                    topicPartitions = reader.structs(true, version)
                    reader.skipTags(true)
                }

                @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                    writer.structs(topicPartitions, true, version)
                    writer.noTags(true)
                }

                /// What one of `topicPartitions` holds.
                package struct TopicPartitions: Fields {
                    package var topicId: Uuid = .zero
                    package var topicName: String = ""
                    package var partitions: [Int32] = []

                    package init() {}

                    package init(topicId: Uuid = .zero, topicName: String = "", partitions: [Int32] = []) {
                        self.topicId = topicId
                        self.topicName = topicName
                        self.partitions = partitions
                    }

                    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                        topicId = reader.uuid()
                        topicName = reader.string(true)
                        partitions = reader.int32s(true)
                        reader.skipTags(true)
                    }

                    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                        writer.uuid(topicId)
                        writer.string(topicName, true)
                        writer.int32s(partitions, true)
                        writer.noTags(true)
                    }
                }
            }
        }
    }
}
