// swift-format-ignore-file
// Written by MessageCompiler from Schema/10040_LocateNodes.txt.
package import Bytes

/// The request of LocateNodes.
package struct LocateNodesRequest: RequestMessage {
    package typealias Response = LocateNodesResponse
    package static var apiKey: Int16 { 10040 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var clusterId: String = ""
    package var nodeId: Int32 = 0
    package var host: String = ""
    package var port: UInt16 = 0

    package init() {}

    package init(clusterId: String = "", nodeId: Int32 = 0, host: String = "", port: UInt16 = 0) {
        self.clusterId = clusterId
        self.nodeId = nodeId
        self.host = host
        self.port = port
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        clusterId = reader.string(true)
        nodeId = reader.int32()
        host = reader.string(true)
        port = reader.uint16()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(clusterId, true)
        writer.int32(nodeId)
        writer.string(host, true)
        writer.uint16(port)
        writer.noTags(true)
    }
}
