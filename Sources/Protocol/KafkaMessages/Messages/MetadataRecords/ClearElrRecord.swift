// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct ClearElrRecord: TypedMessage {
    package static var recordType: Int16 { 28 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var topicName: String = ""

    package init() {}

    package init(topicName: String = "") {
        self.topicName = topicName
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        topicName = reader.string(true)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(topicName, true)
        writer.noTags(true)
    }
}
