// swift-format-ignore-file
// Written by MessageCompiler from Schema/10069_DescribeHistory.txt.
package import Bytes

/// The request of DescribeHistory.
package struct DescribeHistoryRequest: RequestMessage {
    package typealias Response = DescribeHistoryResponse
    package static var apiKey: Int16 { 10069 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var sinceMs: Int64 = 0

    package init() {}

    package init(sinceMs: Int64 = 0) {
        self.sinceMs = sinceMs
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        sinceMs = reader.int64()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int64(sinceMs)
        writer.noTags(true)
    }
}
