// swift-format-ignore-file
// Written by MessageCompiler from Schema/10064_DescribeDiagnostics.txt.
package import Bytes

/// The response of DescribeDiagnostics.
package struct DescribeDiagnosticsResponse: ResponseMessage {
    package static var apiKey: Int16 { 10064 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var log: [UInt8] = []
    package var metrics: [UInt8] = []
    package var metricsProblem: String = ""

    package init() {}

    package init(errorCode: Int16 = 0, log: [UInt8] = [], metrics: [UInt8] = [], metricsProblem: String = "") {
        self.errorCode = errorCode
        self.log = log
        self.metrics = metrics
        self.metricsProblem = metricsProblem
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        log = reader.bytes(true)
        metrics = reader.bytes(true)
        metricsProblem = reader.string(true)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.bytes(log, true)
        writer.bytes(metrics, true)
        writer.string(metricsProblem, true)
        writer.noTags(true)
    }
}
