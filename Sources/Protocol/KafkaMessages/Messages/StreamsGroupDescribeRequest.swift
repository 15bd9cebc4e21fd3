// swift-format-ignore-file
// Written by MessageCompiler from Schema/089_StreamsGroupDescribe.txt.
package import Bytes

/// The request of StreamsGroupDescribe.
package struct StreamsGroupDescribeRequest: RequestMessage {
    package typealias Response = StreamsGroupDescribeResponse
    package static var apiKey: Int16 { 89 }
    package static var versions: ClosedRange<Int16> { 0...1 }
    package static var flexibleFrom: Int16 { 0 }

    package var groupIds: [String] = []
    package var includeAuthorizedOperations: Bool = false
    /// In versions 1+.
    package var includeTopologyDescription: Bool = false

    package init() {}

    package init(groupIds: [String] = [], includeAuthorizedOperations: Bool = false, includeTopologyDescription: Bool = false) {
        self.groupIds = groupIds
        self.includeAuthorizedOperations = includeAuthorizedOperations
        self.includeTopologyDescription = includeTopologyDescription
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        groupIds = reader.strings(true)
        includeAuthorizedOperations = reader.bool()
        if version >= 1 {
            includeTopologyDescription = reader.bool()
        }
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.strings(groupIds, true)
        writer.bool(includeAuthorizedOperations)
        if version >= 1 {
            writer.bool(includeTopologyDescription)
        }
        writer.noTags(true)
    }
}
