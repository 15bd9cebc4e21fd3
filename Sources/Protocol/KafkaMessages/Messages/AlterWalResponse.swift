// swift-format-ignore-file
// Written by MessageCompiler from Schema/10072_AlterWal.txt.
package import Bytes

/// The response of AlterWal.
package struct AlterWalResponse: ResponseMessage {
    package static var apiKey: Int16 { 10072 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0

    package init() {}

    package init(errorCode: Int16 = 0) {
        self.errorCode = errorCode
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.noTags(true)
    }
}
