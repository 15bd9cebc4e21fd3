// swift-format-ignore-file
// Written by MessageCompiler from Schema/.
package import Bytes

/// What the fields with `as=StreamsEndpoint` hold.
package struct StreamsEndpoint: Fields, Equatable {
    package var host: String = ""
    package var port: UInt16 = 0

    package init() {}

    package init(host: String = "", port: UInt16 = 0) {
        self.host = host
        self.port = port
    }

    @inline(never) package init(fieldsFrom reader: inout ByteReader, version: Int16) {
        host = reader.string(true)
        port = reader.uint16()
        reader.skipTags(true)
    }

    @inline(never) package func encode(to writer: inout ByteWriter, version: Int16) {
        writer.string(host, true)
        writer.uint16(port)
        writer.noTags(true)
    }
}
