// swift-format-ignore-file
// Written by MessageCompiler from Schema/10061_ReportLoad.txt.
package import Bytes

/// The response of ReportLoad.
package struct ReportLoadResponse: ResponseMessage {
    package static var apiKey: Int16 { 10061 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var loads: [Loads] = []

    package init() {}

    package init(errorCode: Int16 = 0, loads: [Loads] = []) {
        self.errorCode = errorCode
        self.loads = loads
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        loads = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.structs(loads, true, version)
        writer.noTags(true)
    }

    /// What one of `loads` holds.
    package struct Loads: Fields {
        package var traffic: Int64 = 0
        package var peakBytes: Int64 = 0
        package var measuredMs: Int64 = 0

        package init() {}

        package init(traffic: Int64 = 0, peakBytes: Int64 = 0, measuredMs: Int64 = 0) {
            self.traffic = traffic
            self.peakBytes = peakBytes
            self.measuredMs = measuredMs
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            traffic = reader.int64()
            peakBytes = reader.int64()
            measuredMs = reader.int64()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int64(traffic)
            writer.int64(peakBytes)
            writer.int64(measuredMs)
            writer.noTags(true)
        }
    }
}
