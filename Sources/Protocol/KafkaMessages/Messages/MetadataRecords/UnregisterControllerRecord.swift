// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct UnregisterControllerRecord: TypedMessage {
    package static var recordType: Int16 { 29 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var controllerId: Int32 = 0

    package init() {}

    package init(controllerId: Int32 = 0) {
        self.controllerId = controllerId
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        controllerId = reader.int32()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(controllerId)
        writer.noTags(true)
    }
}
