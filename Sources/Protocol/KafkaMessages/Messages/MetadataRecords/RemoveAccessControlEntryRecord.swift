// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct RemoveAccessControlEntryRecord: TypedMessage {
    package static var recordType: Int16 { 19 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var id: Uuid = .zero

    package init() {}

    package init(id: Uuid = .zero) {
        self.id = id
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        id = reader.uuid()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.uuid(id)
        writer.noTags(true)
    }
}
