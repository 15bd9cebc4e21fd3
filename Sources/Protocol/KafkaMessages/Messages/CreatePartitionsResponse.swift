// swift-format-ignore-file
// Written by MessageCompiler from Schema/037_CreatePartitions.txt.
package import Bytes

/// The response of CreatePartitions.
package struct CreatePartitionsResponse: ResponseMessage {
    package static var apiKey: Int16 { 37 }
    package static var versions: ClosedRange<Int16> { 0...3 }
    package static var flexibleFrom: Int16 { 2 }

    package var throttleTimeMs: Int32 = 0
    package var results: [Results] = []

    package init() {}

    package init(throttleTimeMs: Int32 = 0, results: [Results] = []) {
        self.throttleTimeMs = throttleTimeMs
        self.results = results
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 2
        throttleTimeMs = reader.int32()
        results = reader.structs(flexible, version)
        reader.skipTags(flexible)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 2
        writer.int32(throttleTimeMs)
        writer.structs(results, flexible, version)
        writer.noTags(flexible)
    }

    /// What one of `results` holds.
    package struct Results: Fields {
        package var name: String = ""
        package var errorCode: Int16 = 0
        package var errorMessage: String? = nil

        package init() {}

        package init(name: String = "", errorCode: Int16 = 0, errorMessage: String? = nil) {
            self.name = name
            self.errorCode = errorCode
            self.errorMessage = errorMessage
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            let flexible = version >= 2
            name = reader.string(flexible)
            errorCode = reader.int16()
            errorMessage = reader.optionalString(flexible, nullable: true)
            reader.skipTags(flexible)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            let flexible = version >= 2
            writer.string(name, flexible)
            writer.errorCode(errorCode)
            writer.optionalString(errorMessage, flexible, nullable: true)
            writer.noTags(flexible)
        }
    }
}
