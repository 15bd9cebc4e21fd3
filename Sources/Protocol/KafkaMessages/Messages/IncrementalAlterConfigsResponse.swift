// swift-format-ignore-file
// Written by MessageCompiler from Schema/044_IncrementalAlterConfigs.txt.
package import Bytes

/// The response of IncrementalAlterConfigs.
package struct IncrementalAlterConfigsResponse: ResponseMessage {
    package static var apiKey: Int16 { 44 }
    package static var versions: ClosedRange<Int16> { 0...1 }
    package static var flexibleFrom: Int16 { 1 }

    package var throttleTimeMs: Int32 = 0
    package var responses: [Responses] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, responses: [Responses] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.responses = responses
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 1
        throttleTimeMs = reader.int32()
        responses = reader.structs(flexible, version)
        reader.skipTags(flexible)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 1
        writer.int32(throttleTimeMs)
        writer.structs(responses, flexible, version)
        writer.noTags(flexible)
    }

    /// What one of `responses` holds.
    package struct Responses: Fields {
        package var errorCode: Int16 = 0
        package var errorMessage: String? = ""
        package var resourceType: Int8 = 0
        package var resourceName: String = ""

        package init() {}

        package init(errorCode: Int16 = 0, errorMessage: String? = "", resourceType: Int8 = 0, resourceName: String = "") {
            self.errorCode = errorCode
            self.errorMessage = errorMessage
            self.resourceType = resourceType
            self.resourceName = resourceName
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            let flexible = version >= 1
            errorCode = reader.int16()
            errorMessage = reader.optionalString(flexible, nullable: true)
            resourceType = reader.int8()
            resourceName = reader.string(flexible)
            reader.skipTags(flexible)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 1
            writer.errorCode(errorCode)
            writer.optionalString(errorMessage, flexible, nullable: true)
            writer.int8(resourceType)
            writer.string(resourceName, flexible)
            writer.noTags(flexible)
        }
    }
}
