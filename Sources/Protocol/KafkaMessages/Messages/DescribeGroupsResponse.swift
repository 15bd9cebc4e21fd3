// swift-format-ignore-file
// Written by MessageCompiler from Schema/015_DescribeGroups.txt.
package import Bytes

/// The response of DescribeGroups.
package struct DescribeGroupsResponse: ResponseMessage {
    package static var apiKey: Int16 { 15 }
    package static var versions: ClosedRange<Int16> { 0...6 }
    package static var flexibleFrom: Int16 { 5 }

    /// In versions 1+.
    package var throttleTimeMs: Int32 = 0
    package var groups: [Groups] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, groups: [Groups] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.groups = groups
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 5
        if version >= 1 {
            throttleTimeMs = reader.int32()
        }
        groups = reader.structs(flexible, version)
        reader.skipTags(flexible)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 5
        if version >= 1 {
            writer.int32(throttleTimeMs)
        }
        writer.structs(groups, flexible, version)
        writer.noTags(flexible)
    }

    /// What one of `groups` holds.
    package struct Groups: Fields {
        package var errorCode: Int16 = 0
        /// In versions 6+.
        package var errorMessage: String? = nil
        package var groupId: String = ""
        package var groupState: String = ""
        package var protocolType: String = ""
        package var protocolData: String = ""
        package var members: [Members] = []
        /// In versions 3+.
        package var authorizedOperations: Int32 = -2147483648
        /// In versions 5+.
        package var rebalances: [Rebalances]? = nil

        package init() {}

        package init(errorCode: Int16 = 0, errorMessage: String? = nil, groupId: String = "", groupState: String = "", protocolType: String = "", protocolData: String = "", members: [Members] = [], authorizedOperations: Int32 = -2147483648, rebalances: [Rebalances]? = nil) {
            self.errorCode = errorCode
            self.errorMessage = errorMessage
            self.groupId = groupId
            self.groupState = groupState
            self.protocolType = protocolType
            self.protocolData = protocolData
            self.members = members
            self.authorizedOperations = authorizedOperations
            self.rebalances = rebalances
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            let flexible = version >= 5
            errorCode = reader.int16()
            if version >= 6 {
                errorMessage = reader.optionalString(true, nullable: true)
            }
            groupId = reader.string(flexible)
            groupState = reader.string(flexible)
            protocolType = reader.string(flexible)
            protocolData = reader.string(flexible)
            members = reader.structs(flexible, version)
            if version >= 3 {
                authorizedOperations = reader.int32()
            }
            if flexible {
                var tags = reader.tags()
                while let tag = reader.next(&tags) {
                    switch tag {
                    case 10000: rebalances = reader.optionalStructs(true, nullable: true, version)
                    default: break
                    }
                }
            }
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 5
            writer.errorCode(errorCode)
            if version >= 6 {
                writer.optionalString(errorMessage, true, nullable: true)
            }
            writer.string(groupId, flexible)
            writer.string(groupState, flexible)
            writer.string(protocolType, flexible)
            writer.string(protocolData, flexible)
            writer.structs(members, flexible, version)
            if version >= 3 {
                writer.int32(authorizedOperations)
            }
            if flexible {
                var tags = writer.tags()
                if rebalances != nil {
                    writer.begin(10000, &tags)
                    writer.optionalStructs(rebalances, true, nullable: true, version)
                    writer.end(&tags)
                }
            }
        }

        /// What one of `members` holds.
        package struct Members: Fields {
            package var memberId: String = ""
            /// In versions 4+.
            package var groupInstanceId: String? = nil
            package var clientId: String = ""
            package var clientHost: String = ""
            package var memberMetadata: [UInt8] = []
            package var memberAssignment: [UInt8] = []

            package init() {}

            package init(memberId: String = "", groupInstanceId: String? = nil, clientId: String = "", clientHost: String = "", memberMetadata: [UInt8] = [], memberAssignment: [UInt8] = []) {
                self.memberId = memberId
                self.groupInstanceId = groupInstanceId
                self.clientId = clientId
                self.clientHost = clientHost
                self.memberMetadata = memberMetadata
                self.memberAssignment = memberAssignment
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                let flexible = version >= 5
                memberId = reader.string(flexible)
                if version >= 4 {
                    groupInstanceId = reader.optionalString(flexible, nullable: true)
                }
                clientId = reader.string(flexible)
                clientHost = reader.string(flexible)
                memberMetadata = reader.bytes(flexible)
                memberAssignment = reader.bytes(flexible)
                reader.skipTags(flexible)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                let flexible = version >= 5
                writer.string(memberId, flexible)
                if version >= 4 {
                    writer.optionalString(groupInstanceId, flexible, nullable: true)
                }
                writer.string(clientId, flexible)
                writer.string(clientHost, flexible)
                writer.bytes(memberMetadata, flexible)
                writer.bytes(memberAssignment, flexible)
                writer.noTags(flexible)
            }
        }

        /// What one of `rebalances` holds.
        package struct Rebalances: Fields {
            package var timeMs: Int64 = 0
            package var cause: String = ""
            package var explanation: String = ""
            package var memberId: String? = nil
            package var instanceId: String? = nil
            package var clientId: String? = nil
            package var clientHost: String? = nil
            package var reason: String? = nil

            package init() {}

            package init(timeMs: Int64 = 0, cause: String = "", explanation: String = "", memberId: String? = nil, instanceId: String? = nil, clientId: String? = nil, clientHost: String? = nil, reason: String? = nil) {
                self.timeMs = timeMs
                self.cause = cause
                self.explanation = explanation
                self.memberId = memberId
                self.instanceId = instanceId
                self.clientId = clientId
                self.clientHost = clientHost
                self.reason = reason
            }

            @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
                timeMs = reader.int64()
                cause = reader.string(true)
                explanation = reader.string(true)
                memberId = reader.optionalString(true, nullable: true)
                instanceId = reader.optionalString(true, nullable: true)
                clientId = reader.optionalString(true, nullable: true)
                clientHost = reader.optionalString(true, nullable: true)
                reason = reader.optionalString(true, nullable: true)
                reader.skipTags(true)
            }

            @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
                writer.int64(timeMs)
                writer.string(cause, true)
                writer.string(explanation, true)
                writer.optionalString(memberId, true, nullable: true)
                writer.optionalString(instanceId, true, nullable: true)
                writer.optionalString(clientId, true, nullable: true)
                writer.optionalString(clientHost, true, nullable: true)
                writer.optionalString(reason, true, nullable: true)
                writer.noTags(true)
            }
        }
    }
}
