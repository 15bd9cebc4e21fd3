// swift-format-ignore-file
// Written by MessageCompiler from Schema/10076_DescribeClients.txt.
package import Bytes

/// The request of DescribeClients.
package struct DescribeClientsRequest: RequestMessage {
    package typealias Response = DescribeClientsResponse
    package static var apiKey: Int16 { 10076 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var sampleMs: Int32 = 0
    package var topic: String? = nil
    package var partition: Int32 = -1
    package var group: String? = nil

    package init() {}

    package init(sampleMs: Int32 = 0, topic: String? = nil, partition: Int32 = -1, group: String? = nil) {
        self.sampleMs = sampleMs
        self.topic = topic
        self.partition = partition
        self.group = group
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        sampleMs = reader.int32()
        topic = reader.optionalString(true, nullable: true)
        partition = reader.int32()
        group = reader.optionalString(true, nullable: true)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.int32(sampleMs)
        writer.optionalString(topic, true, nullable: true)
        writer.int32(partition)
        writer.optionalString(group, true, nullable: true)
        writer.noTags(true)
    }
}
