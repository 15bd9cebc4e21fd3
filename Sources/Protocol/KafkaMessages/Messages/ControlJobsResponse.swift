// swift-format-ignore-file
// Written by MessageCompiler from Schema/10079_ControlJobs.txt.
package import Bytes

/// The response of ControlJobs.
package struct ControlJobsResponse: ResponseMessage {
    package static var apiKey: Int16 { 10079 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var metadataOffset: Int64 = 0
    package var resumedJobs: [String] = []

    package init() {}

    package init(errorCode: Int16 = 0, metadataOffset: Int64 = 0, resumedJobs: [String] = []) {
        self.errorCode = errorCode
        self.metadataOffset = metadataOffset
        self.resumedJobs = resumedJobs
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        metadataOffset = reader.int64()
        resumedJobs = reader.strings(true)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.int64(metadataOffset)
        writer.strings(resumedJobs, true)
        writer.noTags(true)
    }
}
