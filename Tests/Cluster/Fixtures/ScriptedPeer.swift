import Bytes
import KafkaMessages
import KafkaProtocol
import Syscalls

@testable import ClusterPeers

/// A node on the loopback interface that does with each connection what a test says.
final class ScriptedPeer: Sendable {
    let address: PeerAddress
    private let listener: Socket

    /// Gives each connection to the script, on a thread of its own, and closes it afterwards.
    init(_ script: @escaping @Sendable (ScriptedConnection) throws -> Void) throws {
        listener = try Socket.listening(on: SocketAddress(ip: .loopback4, port: 0))
        address = PeerAddress(host: "127.0.0.1", port: try listener.localAddress().port)
        try Thread.start(name: "scripted-peer") { [self] in
            var number = 0
            while let accepted = try? accept() {
                let index = number
                number += 1
                try? Thread.start(name: "scripted-line") {
                    let socket = Socket(FileDescriptor(owning: accepted))
                    try? script(ScriptedConnection(socket, number: index))
                }.detach()
            }
        }.detach()
    }

    /// A port of the loopback interface where nobody listens.
    static func nobody() throws -> PeerAddress {
        let listener = try Socket.listening(on: SocketAddress(ip: .loopback4, port: 0))
        return PeerAddress(host: "127.0.0.1", port: try listener.localAddress().port)
    }

    /// Ends the server; open connections stay.
    func stop() { listener.stopListening() }

    private func accept() throws -> CInt? {
        _ = try listener.descriptor.waitUntilReadable()
        return try listener.accept()?.descriptor
    }
}

/// The server's side of a connection; all calls block.
final class ScriptedConnection {
    /// A request as it came.
    struct Request {
        let apiKey: Int16
        let version: Int16
        let correlationID: Int32
    }

    /// How many connections came before this one.
    let number: Int
    private let socket: Socket
    private var buffer = ByteBuffer()

    init(_ socket: consuming Socket, number: Int) {
        self.socket = socket
        self.number = number
    }

    /// The next request.
    func next() throws -> Request {
        while buffer.frameSize == nil { try receive() }
        defer { buffer.consume(buffer.frameSize ?? 0) }
        return buffer.request
    }

    /// The next request, which has a flexible version, and its body.
    func nextWithBody<Body: RequestMessage>() throws -> (Request, Body) {
        while buffer.frameSize == nil { try receive() }
        defer { buffer.consume(buffer.frameSize ?? 0) }
        return (buffer.request, try buffer.body())
    }

    private func receive() throws {
        _ = try socket.descriptor.waitUntilReadable()
        let before = buffer.count
        try buffer.append(upTo: 1 << 16) { room in try socket.receive(into: &room) ?? 0 }
        guard buffer.count > before else { throw Ended() }
    }

    /// Waits until the other side has closed the connection.
    func waitForEnd() {
        while (try? receive()) != nil {}
    }

    func answer(_ request: Request, _ response: some ResponseMessage) throws {
        let frame = Self.frame(request, response)
        try send(frame.bytes)
    }

    /// Answers the request for the versions with which each connection begins.
    func offer(_ apis: (key: Int16, versions: ClosedRange<Int16>)...) throws {
        var response = ApiVersionsResponse()
        response.apiKeys = apis.map { api in
            var entry = ApiVersionsResponse.ApiKeys()
            entry.apiKey = api.key
            entry.minVersion = api.versions.lowerBound
            entry.maxVersion = api.versions.upperBound
            return entry
        }
        try answer(next(), response)
    }

    func send(_ bytes: RawSpan) throws {
        var sent = 0
        while sent < bytes.byteCount {
            _ = try socket.descriptor.waitUntilWritable()
            sent += try socket.send(bytes.extracting(droppingFirst: sent)) ?? 0
        }
    }

    /// The whole frame of a response.
    static func frame(_ request: Request, _ response: some ResponseMessage) -> ByteBuffer {
        var writer = ByteWriter()
        writer.write(0 as Int32)
        writer.write(request.correlationID)
        if ApiFacts.of(key: request.apiKey)?.responseHeaderVersion(request.version) == 1 {
            writer.writeUnsignedVarint(0)
        }
        response.encode(to: &writer, version: request.version)
        writer.overwrite(at: 0, with: Int32(writer.count - 4))
        return writer.intoBuffer()
    }

    struct Ended: Error {}
}

extension ByteBuffer {
    /// The size of the first frame; nil if it has not come yet.
    fileprivate var frameSize: Int? {
        guard count >= 4 else { return nil }
        let size = 4 + Int(bytes.integer(at: 0, as: Int32.self))
        return count >= size ? size : nil
    }

    fileprivate func body<Body: RequestMessage>() throws -> Body {
        var reader = ByteReader(bytes, budget: ByteReader.budget(forFrameOf: count))
        reader.skip(14 + Int(bytes.integer(at: 12, as: Int16.self)))
        reader.skipHeaderTags()
        return try Body(from: &reader, version: request.version)
    }

    fileprivate var request: ScriptedConnection.Request {
        ScriptedConnection.Request(
            apiKey: bytes.integer(at: 4), version: bytes.integer(at: 6),
            correlationID: bytes.integer(at: 8))
    }
}
