// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct RemoveTopicRecord: TypedMessage {
    package static var recordType: Int16 { 9 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var topicId: Uuid = .zero

    package init() {}

    package init(topicId: Uuid = .zero) {
        self.topicId = topicId
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        topicId = reader.uuid()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.uuid(topicId)
        writer.noTags(true)
    }
}
