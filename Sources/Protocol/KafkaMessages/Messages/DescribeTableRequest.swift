// swift-format-ignore-file
// Written by MessageCompiler from Schema/10070_DescribeTable.txt.
package import Bytes

/// The request of DescribeTable.
package struct DescribeTableRequest: RequestMessage {
    package typealias Response = DescribeTableResponse
    package static var apiKey: Int16 { 10070 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var topic: String = ""
    package var asksForWrites: Bool = false
    package var asksForDeletions: Bool = false
    package var onlyPartition: Int32 = -1

    package init() {}

    package init(topic: String = "", asksForWrites: Bool = false, asksForDeletions: Bool = false, onlyPartition: Int32 = -1) {
        self.topic = topic
        self.asksForWrites = asksForWrites
        self.asksForDeletions = asksForDeletions
        self.onlyPartition = onlyPartition
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        topic = reader.string(true)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 0: asksForWrites = reader.bool()
            case 1: asksForDeletions = reader.bool()
            case 2: onlyPartition = reader.int32()
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(topic, true)
        var tags = writer.tags()
        if asksForWrites {
            writer.begin(0, &tags)
            writer.bool(asksForWrites)
            writer.end(&tags)
        }
        if asksForDeletions {
            writer.begin(1, &tags)
            writer.bool(asksForDeletions)
            writer.end(&tags)
        }
        if onlyPartition != -1 {
            writer.begin(2, &tags)
            writer.int32(onlyPartition)
            writer.end(&tags)
        }
    }
}
