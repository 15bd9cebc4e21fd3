package import Bytes
package import KafkaMessages
import KafkaProtocol

/// A frame from another node, without its size.
package struct PeerFrame: Sendable {
    let bytes: ArraySlice<UInt8>

    package init(bytes: ArraySlice<UInt8>) {
        self.bytes = bytes
    }

    /// The largest frame that is taken.
    static let limit = 100 << 20

    /// The number of the request that the frame answers; nil if the frame is too short.
    package var correlationID: Int32? {
        var reader = ByteReader(unsafe bytes.span.bytes)
        let id = reader.read(Int32.self)
        return reader.failed ? nil : id
    }

    /// Reads the response behind the header.
    package func response<Response: ResponseMessage>(
        version: Int16
    ) throws(MalformedMessage) -> Response {
        var reader = ByteReader(
            unsafe bytes.span.bytes, budget: ByteReader.budget(forFrameOf: bytes.count))
        reader.skip(4)
        if ApiFacts.of(key: Response.apiKey)?.responseHeaderVersion(version) == 1 {
            reader.skipHeaderTags()
        }
        return try Response(from: &reader, version: version)
    }

    /// Writes a request with its size and header.
    package static func request<Request: RequestMessage>(
        _ request: Request, version: Int16, correlationID: Int32, clientID: String
    ) -> ByteBuffer {
        var buffer: ByteBuffer = ByteBuffer(capacity: 512)
        append(
            request, version: version, correlationID: correlationID, clientID: clientID,
            to: &buffer)
        return buffer
    }

    /// Appends a request with its size and header.
    static func append<Request: RequestMessage>(
        _ request: Request, version: Int16, correlationID: Int32, clientID: String,
        to buffer: inout ByteBuffer
    ) {
        let start: Int = buffer.count
        var writer: ByteWriter = ByteWriter(into: consume buffer)
        writer.write(0 as Int32)
        writer.write(Request.apiKey)
        writer.write(version)
        writer.write(correlationID)
        writer.write(Int16(clientID.utf8.count))
        writer.write(clientID)
        if version >= Request.flexibleFrom { writer.writeUnsignedVarint(0) }
        request.encode(to: &writer, version: version)
        precondition(writer.splices.isEmpty, "records are not sent to peers")
        writer.overwrite(at: start, with: Int32(writer.count - start - 4))
        buffer = writer.intoBuffer()
    }
}
