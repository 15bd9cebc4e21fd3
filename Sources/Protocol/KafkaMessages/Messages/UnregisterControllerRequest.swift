// swift-format-ignore-file
// Written by MessageCompiler from Schema/094_UnregisterController.txt.
package import Bytes

/// The request of UnregisterController.
package struct UnregisterControllerRequest: RequestMessage {
    package typealias Response = UnregisterControllerResponse
    package static var apiKey: Int16 { 94 }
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
