internal import Bytes
internal import ClusterPeers
internal import KafkaGateway
internal import KafkaMessages
internal import KafkaProtocol
internal import LogEngine
internal import ServiceApis

/// A request as it goes over the wire, and what its sender makes of the bytes of the reply.
struct EncodedRequest<Answer: Sendable>: Sendable {
    let apiKey: ApiKey
    /// Header and body, without the size in front.
    private(set) var frame: [UInt8]
    /// Reads header and body of the reply; nil if they are malformed.
    private(set) var read: @Sendable (ArraySlice<UInt8>) -> Answer?

    private static var correlationID: Int32 { 7 }

    /// Encodes a request, by default in the newest version that brokers answer.
    init<Request: RequestMessage>(
        _ request: Request, version: Int16? = nil, from clientID: String = "simulation",
        _ interpret: @escaping @Sendable (PeerReply<Request.Response>) -> Answer
    ) {
        apiKey = ApiKey(rawValue: Request.apiKey)
        let answered = ApiTable.withServices.row(apiKey)?.versions.upperBound ?? .max
        let version = version ?? min(Request.versions.upperBound, answered)
        let id = Self.correlationID
        let buffer = PeerFrame.request(
            request, version: version, correlationID: id, clientID: clientID)
        frame = Array([UInt8](copying: buffer).dropFirst(4))
        read = { bytes in
            let frame = PeerFrame(bytes: bytes)
            guard frame.correlationID == id,
                let response: Request.Response = try? frame.response(version: version)
            else { return nil }
            return interpret(PeerReply(response, frame: bytes))
        }
    }

    /// The same request with a correlation id of its own.
    func numbered(_ number: Int32) -> Self {
        let usual = Array(frame[4..<8])
        let own = [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: number >> $0) }
        var request = self
        request.frame.replaceSubrange(4..<8, with: own)
        request.read = { [read] in $0.starts(with: own) ? read((usual + $0.dropFirst(4))[...]) : nil
        }
        return request
    }
}

extension Reply {
    /// Header and body, with the parts of files as they are now; nil if the connection ends instead.
    var frame: ArraySlice<UInt8>? {
        let written = [UInt8](copying: bytes)
        // A negative size has the client end the connection.
        guard written.count > 4, written[0] < 0x80 else { return nil }
        var frame: [UInt8] = []
        var position = 0
        for (splice, slice) in zip(splices, slices) {
            let range = slice.offset..<slice.offset + slice.count
            guard let part = try? slice.file.bytes(in: range), part.count == slice.count else {
                return nil
            }
            frame += written[position..<splice.position]
            frame += part
            position = splice.position
        }
        frame += written[position...]
        return frame.dropFirst(4)
    }
}

extension [UInt8] {
    init(copying buffer: borrowing ByteBuffer) {
        self = unsafe buffer.bytes.withUnsafeBytes { unsafe Array($0) }
    }
}
