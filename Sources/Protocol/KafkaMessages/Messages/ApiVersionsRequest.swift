// swift-format-ignore-file
// Written by MessageCompiler from Schema/018_ApiVersions.txt.
package import Bytes

/// The request of ApiVersions.
package struct ApiVersionsRequest: RequestMessage {
    package typealias Response = ApiVersionsResponse
    package static var apiKey: Int16 { 18 }
    package static var versions: ClosedRange<Int16> { 0...5 }
    package static var flexibleFrom: Int16 { 3 }

    /// In versions 3+.
    package var clientSoftwareName: String = ""
    /// In versions 3+.
    package var clientSoftwareVersion: String = ""
    /// In versions 5+.
    package var clusterId: String? = nil
    /// In versions 5+.
    package var nodeId: Int32 = -1
    /// In versions 3+.
    package var senderClusterId: String = ""

    package init() {}

    package init(clientSoftwareName: String = "", clientSoftwareVersion: String = "", clusterId: String? = nil, nodeId: Int32 = -1, senderClusterId: String = "") {
        self.clientSoftwareName = clientSoftwareName
        self.clientSoftwareVersion = clientSoftwareVersion
        self.clusterId = clusterId
        self.nodeId = nodeId
        self.senderClusterId = senderClusterId
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        let flexible = version >= 3
        if version >= 3 {
            clientSoftwareName = reader.string(true)
            clientSoftwareVersion = reader.string(true)
        }
        if version >= 5 {
            clusterId = reader.optionalString(true, nullable: true)
            nodeId = reader.int32()
        }
        if flexible {
            var tags = reader.tags()
            while let tag = reader.next(&tags) {
                switch tag {
                case 10040: senderClusterId = reader.string(true)
                default: break
                }
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        let flexible = version >= 3
        if version >= 3 {
            writer.string(clientSoftwareName, true)
            writer.string(clientSoftwareVersion, true)
        }
        if version >= 5 {
            writer.optionalString(clusterId, true, nullable: true)
            writer.int32(nodeId)
        }
        if flexible {
            var tags = writer.tags()
            if !senderClusterId.isEmpty {
                writer.begin(10040, &tags)
                writer.string(senderClusterId, true)
                writer.end(&tags)
            }
        }
    }
}
