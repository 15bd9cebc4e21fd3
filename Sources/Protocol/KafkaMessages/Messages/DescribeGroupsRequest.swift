// swift-format-ignore-file
// Written by MessageCompiler from Schema/015_DescribeGroups.txt.
package import Bytes

/// The request of DescribeGroups.
package struct DescribeGroupsRequest: RequestMessage {
    package typealias Response = DescribeGroupsResponse
    package static var apiKey: Int16 { 15 }
    package static var versions: ClosedRange<Int16> { 0...6 }
    package static var flexibleFrom: Int16 { 5 }

    package var groups: [String] = []
    /// In versions 3+.
    package var includeAuthorizedOperations: Bool = false
    /// In versions 5+.
    package var includeRebalances: Bool = false

    package init() {}

    package init(groups: [String] = [], includeAuthorizedOperations: Bool = false, includeRebalances: Bool = false) {
        self.groups = groups
        self.includeAuthorizedOperations = includeAuthorizedOperations
        self.includeRebalances = includeRebalances
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 5
        groups = reader.strings(flexible)
        if version >= 3 {
            includeAuthorizedOperations = reader.bool()
        }
        if flexible {
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 10000: includeRebalances = reader.bool()
                default: break
                }
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 5
        writer.strings(groups, flexible)
        if version >= 3 {
            writer.bool(includeAuthorizedOperations)
        }
        if flexible {
            var tags = writer.tags()
            if includeRebalances {
                writer.begin(10000, &tags)
                writer.bool(includeRebalances)
                writer.end(&tags)
            }
        }
    }
}
