// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct RemoveWalRecord: TypedMessage {
    package static var recordType: Int16 { 10003 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var walId: Uuid = .zero

    package init() {}

    package init(walId: Uuid = .zero) {
        self.walId = walId
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        walId = reader.uuid()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.uuid(walId)
        writer.noTags(true)
    }
}
