// swift-format-ignore-file
// Written by MessageCompiler from Schema/records_kraft_metadata.txt.
package import Bytes

/// A message of records_kraft_metadata.txt.
package struct RemoveUserScramCredentialRecord: TypedMessage {
    package static var recordType: Int16 { 22 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var name: String = ""
    package var mechanism: Int8 = 0

    package init() {}

    package init(name: String = "", mechanism: Int8 = 0) {
        self.name = name
        self.mechanism = mechanism
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        name = reader.string(true)
        mechanism = reader.int8()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(name, true)
        writer.int8(mechanism)
        writer.noTags(true)
    }
}
