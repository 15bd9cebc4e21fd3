// swift-format-ignore-file
// Written by MessageCompiler from Schema/10068_ActForClient.txt.
package import Bytes

/// The request of ActForClient.
package struct ActForClientRequest: RequestMessage {
    package typealias Response = ActForClientResponse
    package static var apiKey: Int16 { 10068 }
    package static var versions: ClosedRange<Int16> { 0...0 }
    package static var flexibleFrom: Int16 { 0 }

    package var principalType: String = ""
    package var principalName: String = ""
    package var clientHostAddress: [UInt8] = []
    package var groups: [String] = []

    package init() {}

    package init(principalType: String = "", principalName: String = "", clientHostAddress: [UInt8] = [], groups: [String] = []) {
        self.principalType = principalType
        self.principalName = principalName
        self.clientHostAddress = clientHostAddress
        self.groups = groups
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        principalType = reader.string(true)
        principalName = reader.string(true)
        clientHostAddress = reader.bytes(true)
        var tags = reader.tags()
        while let tag = reader.next(&tags) {
            switch tag {
            case 10000: groups = reader.strings(true)
            default: break
            }
        }
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(principalType, true)
        writer.string(principalName, true)
        writer.bytes(clientHostAddress, true)
        var tags = writer.tags()
        if !groups.isEmpty {
            writer.begin(10000, &tags)
            writer.strings(groups, true)
            writer.end(&tags)
        }
    }
}
