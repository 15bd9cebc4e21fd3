// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct RemoveLakeTableRecord: TypedMessage {
    package static var recordType: Int16 { 10001 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var tableId: Uuid = .zero

    package init() {}

    package init(tableId: Uuid = .zero) {
        self.tableId = tableId
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        tableId = reader.uuid()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.uuid(tableId)
        writer.noTags(true)
    }
}
