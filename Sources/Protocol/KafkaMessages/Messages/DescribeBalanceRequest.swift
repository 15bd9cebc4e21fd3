// swift-format-ignore-file
// Written by MessageCompiler from Schema/10062_DescribeBalance.txt.
package import Bytes

/// The request of DescribeBalance.
package struct DescribeBalanceRequest: RequestMessage {
    package typealias Response = DescribeBalanceResponse
    package static var apiKey: Int16 { 10062 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var includePlan: Bool = false

    package init() {}

    package init(includePlan: Bool = false) {
        self.includePlan = includePlan
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        includePlan = reader.bool()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.bool(includePlan)
        writer.noTags(true)
    }
}
