// swift-format-ignore-file
// Written by MessageCompiler from Schema/10040_LocateNodes.txt.
package import Bytes

/// The response of LocateNodes.
package struct LocateNodesResponse: ResponseMessage {
    package static var apiKey: Int16 { 10040 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var errorCode: Int16 = 0
    package var nodeId: Int32 = 0
    package var nodes: [Nodes] = []

    package init() {}

    package init(errorCode: Int16 = 0, nodeId: Int32 = 0, nodes: [Nodes] = []) {
        self.errorCode = errorCode
        self.nodeId = nodeId
        self.nodes = nodes
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        errorCode = reader.int16()
        nodeId = reader.int32()
        nodes = reader.structs(true, version)
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.errorCode(errorCode)
        writer.int32(nodeId)
        writer.structs(nodes, true, version)
        writer.noTags(true)
    }

    /// What one of `nodes` holds.
    package struct Nodes: Fields {
        package var nodeId: Int32 = 0
        package var host: String = ""
        package var port: UInt16 = 0

        package init() {}

        package init(nodeId: Int32 = 0, host: String = "", port: UInt16 = 0) {
            self.nodeId = nodeId
            self.host = host
            self.port = port
        }

        @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
            nodeId = reader.int32()
            host = reader.string(true)
            port = reader.uint16()
            reader.skipTags(true)
        }

        @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
            writer.int32(nodeId)
            writer.string(host, true)
            writer.uint16(port)
            writer.noTags(true)
        }
    }
}
