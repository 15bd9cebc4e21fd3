package import Bytes
package import KafkaMessages
import KafkaProtocol
import Syscalls
import TLS

/// One blocking connection to a broker: a request goes out, its answer comes back.
///
/// For the command line and for tests, where one thing is done after the other. It belongs to one
/// thread.
package final class BrokerConnection {
    package let address: BootstrapAddress
    private let socket: Socket
    /// What encrypts the connection; nil without TLS.
    private let session: TLSSession?
    let client: ClientIdentity
    let security: ClientSecurity
    private(set) var silence: IdleTimeout
    /// The versions of each API that the broker offers, by the API's number.
    package private(set) var offered: [Int16: ClosedRange<Int16>] = [:]
    /// Whether the node has said that it serves no clients; it closes the connection at their requests.
    private var isWaiting = false
    /// Whether the broker has answered a request that a listener with a login would have refused.
    private var isAdmitted = false
    /// Is asked whether there is memory for an answer of this size.
    var admits: ((Int) -> Bool)?
    /// Memory that the next answer takes, so that a large one needs no new pages.
    var spareFrame: ByteBuffer?
    /// When a new connection should take its place, because its login ends soon (KIP-368).
    var renewal: Instant = .distantFuture
    /// Is told the API of each request.
    var onSend: ((ApiKey) -> Void)?
    private var lastCorrelationID: Int32 = 0
    private var sentByteCount: Int = 0
    /// Until when the broker reads nothing, because this client has exceeded a quota (KIP-219).
    private var quotaEnd = Instant.now()

    /// The first bytes of what a listener with TLS answers to a client without it.
    private static let alert = 0x1503
    /// So many bytes of requests fit into a socket's buffers, also while the broker waits for its answers to be read.
    private static let maxPipelinedBytes: Int = 32 << 10
    /// A generous bound for the size of a response; a larger size is taken for a malformed frame.
    private static let maxResponseBytes = 1 << 30

    /// Connects, and asks what the broker offers.
    ///
    /// All that the name stands for is tried; afterwards each answer may take `timeoutMs`, or the rest of the
    /// wait that `wait` returns at that moment.
    package init(
        to address: BootstrapAddress, as client: ClientIdentity,
        security: ClientSecurity = ClientSecurity(), timeoutMs: Int32,
        inside dialer: (any BrokerDialer)? = nil, wait: @escaping () -> Wait? = { nil }
    ) throws(ClientError) {
        self.address = address
        self.client = client
        self.security = security
        silence = IdleTimeout(timeoutMs: timeoutMs, wait: wait)
        if let dialer {
            socket = try Self.connect(to: address, inside: dialer, silence)
        } else {
            socket = try Self.connect(to: address, silence)
        }
        session = try Self.secure(socket, to: address, security, silence)
        try negotiate()
        silence.minMs = 1000
        if let login = client.login { try logIn(try withToken(login)) }
    }

    /// What an answer says, with the frame that its records lie in.
    package struct Answer<Response: ResponseMessage>: ~Copyable {
        package let response: Response
        /// The bytes that ``KafkaMessages/Records/inFrame(_:)`` counts in.
        package let frame: ByteBuffer

        /// The frame alone.
        consuming func intoFrame() -> ByteBuffer { frame }
    }

    /// For how many more milliseconds the broker reads nothing; a request would wait, and time out.
    package var quotaRemainingMs: Int64 { max(0, quotaEnd.milliseconds(since: .now())) }

    /// Whether the broker has ended a connection on which no answer is due; over TLS it sends an alert first.
    var isClosed: Bool { socket.isReadToEnd || !socket.peek(1).isEmpty }

    /// Whether the broker answers the API in a version that we know.
    package func offers<Request: RequestMessage>(_: Request.Type) -> Bool {
        version(of: Request.self) != nil
    }

    /// Whether the listener is one for controllers: it describes the cluster, but no topics (KIP-919).
    package var isControllerListener: Bool {
        offered[MetadataRequest.apiKey] == nil && offers(DescribeClusterRequest.self)
    }

    /// The newest version of the API that both know.
    package func version<Request: RequestMessage>(
        of _: Request.Type, atMost limit: Int16 = .max
    ) -> Int16? {
        guard let range = offered[Request.apiKey] else { return nil }
        let version = min(range.upperBound, Request.versions.upperBound, limit)
        return version >= max(range.lowerBound, Request.versions.lowerBound) ? version : nil
    }

    /// Sends a request in the newest version that both know but `limit` at most, and waits for the answer.
    package func ask<Request: RequestMessage>(
        _ request: Request, atMost limit: Int16 = .max
    ) throws(ClientError) -> Request.Response {
        try askKeepingFrame(request, atMost: limit).response
    }

    /// As ``ask(_:atMost:)``, where the answer has records.
    package func askKeepingFrame<Request: RequestMessage>(
        _ request: Request, atMost limit: Int16 = .max
    ) throws(ClientError) -> Answer<Request.Response> {
        try receive(Request.self, version: post(request, atMost: limit))
    }

    /// Sends requests without waiting for each answer, so that many take one round trip.
    func ask<Request: RequestMessage>(each requests: [Request], atMost limit: Int16)
        throws(ClientError) -> [Request.Response]
    {
        let version: Int16 = try required(Request.self, atMost: limit)
        var responses: [Request.Response] = []
        while responses.count < requests.count {
            let start: (id: Int32, byteCount: Int) = (lastCorrelationID, sentByteCount)
            for request in requests[responses.count...]
            where sentByteCount - start.byteCount < Self.maxPipelinedBytes {
                try send(request, version: version)
            }
            for number in 1...(lastCorrelationID &- start.id) {
                let frame: ByteBuffer = try receiveAnswer(ApiKey(rawValue: Request.apiKey))
                responses.append(
                    try decode(Request.self, version: version, frame: frame, id: start.id &+ number)
                )
            }
        }
        return responses
    }

    /// Sends a request and returns its version; its answer must be received before the next one is sent.
    func post<Request: RequestMessage>(_ request: Request, atMost limit: Int16) throws(ClientError)
        -> Int16
    {
        let version = try required(Request.self, atMost: limit)
        try send(request, version: version)
        return version
    }

    /// The socket, which becomes readable when an answer begins.
    var descriptor: CInt { socket.descriptor.rawValue }

    /// Sends a request whose records are ``KafkaMessages/Records/spliced(byteCount:)``, and waits for the answer.
    func ask<Request: RequestMessage>(
        _ request: Request, splicing records: RawSpan, atMost limit: Int16
    ) throws(ClientError) -> Request.Response {
        let version = try required(Request.self, atMost: limit)
        try send(request, version: version, splicing: records)
        return try receive(Request.self, version: version).response
    }

    /// Sends a request that has no answer (Produce with acks=0).
    func tell<Request: RequestMessage>(
        _ request: Request, splicing records: RawSpan, atMost limit: Int16
    ) throws(ClientError) {
        let version = try required(Request.self, atMost: limit)
        try send(request, version: version, splicing: records)
    }

    private func required<Request: RequestMessage>(
        _: Request.Type, atMost limit: Int16
    ) throws(ClientError) -> Int16 {
        guard let version = version(of: Request.self, atMost: limit) else {
            let api = ApiKey(rawValue: Request.apiKey)
            throw isControllerListener && offered[Request.apiKey] == nil
                ? .notABroker(address: address.description, api: api)
                : .notSupported(address: address.description, api: api)
        }
        return version
    }

    /// Asks for the versions; a broker that does not know ours says so in version 0, with its own
    /// (KIP-511).
    private func negotiate() throws(ClientError) {
        let request: ApiVersionsRequest = .init(
            clientSoftwareName: client.software, clientSoftwareVersion: client.version)
        try send(request, version: 3)
        var response = try receiveVersions(3)
        if ErrorCode(rawValue: response.errorCode) == .unsupportedVersion {
            try send(request, version: 0)
            response = try receiveVersions(0)
        }
        guard response.errorCode == 0 else {
            throw .refused(
                ErrorCode(rawValue: response.errorCode), subject: address.description, message: nil)
        }
        isWaiting = response.isWaiting
        for api in response.apiKeys where api.minVersion <= api.maxVersion {
            offered[api.apiKey] = api.minVersion...api.maxVersion
        }
    }

    private func receiveVersions(_ version: Int16) throws(ClientError) -> ApiVersionsResponse {
        let frame = try receiveFrame(.apiVersions)
        if version > 0, frame.bytes.byteCount >= 6,
            frame.bytes.integer(at: 4, as: Int16.self) == ErrorCode.unsupportedVersion.rawValue
        {
            return ApiVersionsResponse(errorCode: ErrorCode.unsupportedVersion.rawValue)
        }
        return try decode(ApiVersionsRequest.self, version: version, frame: frame)
    }

    /// Sends a request; `records` go where the message has left splices.
    ///
    /// Here and in ``decode(_:version:frame:id:)``, a copy for each kind of request would only make the program larger.
    @_semantics("optimize.sil.specialize.generic.never")
    private func send<Request: RequestMessage>(
        _ request: Request, version: Int16, splicing records: RawSpan = RawSpan()
    ) throws(ClientError) {
        lastCorrelationID &+= 1
        onSend?(ApiKey(rawValue: Request.apiKey))
        var writer = ByteWriter(capacity: 512)
        writer.write(0 as Int32)
        writer.write(Request.apiKey)
        writer.write(version)
        writer.write(lastCorrelationID)
        writer.write(Int16(client.id.utf8.count))
        writer.write(client.id)
        if version >= Request.flexibleFrom { writer.writeUnsignedVarint(0) }
        request.encode(to: &writer, version: version)
        writer.overwrite(at: 0, with: Int32(writer.totalCount - 4))
        sentByteCount += writer.totalCount
        let api = ApiKey(rawValue: Request.apiKey)
        let splices = writer.splices
        let message = writer.intoBuffer()
        var place = 0
        var spliced = 0
        for splice in splices {
            let part = spliced..<spliced + splice.byteCount
            try sendAll(message.bytes.extracting(place..<splice.position), api: api, more: true)
            try sendAll(records.extracting(part), api: api, more: splice.position < message.count)
            place = splice.position
            spliced = part.upperBound
        }
        try sendAll(message.bytes.extracting(droppingFirst: place), api: api)
    }

    private func sendAll(
        _ bytes: RawSpan, api: ApiKey, more: Bool = false
    ) throws(ClientError) {
        var sentCount = 0
        var silent: Instant?
        while sentCount < bytes.byteCount {
            let sent: Int?
            do throws(Errno) {
                let rest = bytes.extracting(droppingFirst: sentCount)
                sent =
                    if let session {
                        try session.send(rest, more: more)
                    } else {
                        try socket.send(rest, more: more)
                    }
            } catch {
                throw lost(error)
            }
            silent = sent == nil ? try bear(silenceSince: silent, api) : nil
            sentCount += sent ?? 0
        }
    }

    /// Handles the timeout of one socket call: throws if the broker has been silent too long, or returns since when it
    /// is.
    private func bear(silenceSince known: Instant?, _ api: ApiKey) throws(ClientError) -> Instant {
        let begin = known ?? Instant.now().advanced(byMilliseconds: -Int64(silence.stepMs))
        let subject =
            api == .joinGroup || api == .syncGroup
            ? "the other members of the group, at \(address)"
            : "\(address) to answer the \(api) request"
        // A controller waits up to 14 s for the table of a deleted topic, and would begin again for a repeated request.
        let timeoutMs = max(silence.timeoutMs, api == .deleteTopics ? 15_000 : 0)
        let limit = IdleTimeout(timeoutMs: timeoutMs, wait: silence.wait, minMs: silence.minMs)
        guard limit.goesOn(since: begin, for: subject) else {
            throw .timedOut(address: address.description, api: api)
        }
        return begin
    }

    /// Why the connection has ended: what the broker said over TLS, or else the kernel's error.
    private func lost(_ error: Errno) -> ClientError {
        guard let refusal = session?.refusal else {
            return .connectionLost(address: address.description, reason: error.description)
        }
        return .notSecure(
            address: address.description, reason: refusal.sentence, refusal.advice)
    }

    func receive<Request: RequestMessage>(
        _: Request.Type, version: Int16
    ) throws(ClientError) -> Answer<Request.Response> {
        let frame = try receiveAnswer(ApiKey(rawValue: Request.apiKey))
        let response = try decode(Request.self, version: version, frame: frame)
        return Answer(response: response, frame: frame)
    }

    /// A listener that requires authentication only closes the connection at other requests, so it is asked why.
    private func receiveAnswer(_ api: ApiKey) throws(ClientError) -> ByteBuffer {
        let needsLogin = api != .apiVersions && api != .saslHandshake
        do throws(ClientError) {
            let frame = try receiveFrame(api)
            isAdmitted = isAdmitted || needsLogin
            return frame
        } catch {
            guard case .connectionLost = error, needsLogin, !isAdmitted else { throw error }
            throw missingLogin() ?? error
        }
    }

    @_semantics("optimize.sil.specialize.generic.never")
    private func decode<Request: RequestMessage>(
        _: Request.Type, version: Int16, frame: borrowing ByteBuffer, id: Int32? = nil
    ) throws(ClientError) -> Request.Response {
        var reader = ByteReader(frame.bytes)
        let correlationID = reader.read(Int32.self)
        if let facts = ApiFacts.of(key: Request.apiKey), facts.responseHeaderVersion(version) == 1 {
            reader.skipHeaderTags()
        }
        let api = ApiKey(rawValue: Request.apiKey)
        guard !reader.failed, correlationID == id ?? lastCorrelationID else {
            throw .malformedAnswer(address: address.description, api: api)
        }
        do {
            let response = try Request.Response(from: &reader, version: version)
            quotaEnd = Instant.now().advanced(byMilliseconds: Int64(response.throttleTimeMs))
            return response
        } catch {
            throw .malformedAnswer(address: address.description, api: api)
        }
    }

    /// The next frame, without its size.
    private func receiveFrame(_ api: ApiKey) throws(ClientError) -> ByteBuffer {
        var head = ByteBuffer(capacity: 4)
        try receive(into: &head, upTo: 4, api: api)
        let size = Int(head.bytes.integer(at: 0, as: Int32.self))
        guard session != nil || size >> 16 != Self.alert else {
            throw .notSecure(address: address.description, reason: "the broker uses TLS", .plain)
        }
        guard size >= 4, size <= Self.maxResponseBytes else {
            throw .malformedAnswer(address: address.description, api: api)
        }
        guard admits?(size) ?? true else {
            throw .connectionLost(address: address.description, reason: "no memory for the answer")
        }
        var frame = spareFrame.take() ?? ByteBuffer()
        frame.removeAll()
        if admits != nil, frame.capacity < size { frame = ByteBuffer(capacity: size) }
        try receive(into: &frame, upTo: size, api: api)
        return frame
    }

    /// Receives until the buffer holds so many bytes.
    private func receive(
        into buffer: inout ByteBuffer, upTo count: Int, api: ApiKey
    ) throws(ClientError) {
        var silent: Instant?
        while buffer.count < count {
            let received: Int?
            do throws(Errno) {
                var got: Int?
                // Grow by at most what has arrived so far, so that a false size cannot claim memory.
                let room = min(count - buffer.count, max(buffer.count, 1 << 16))
                try buffer.append(upTo: room) { room throws(Errno) in
                    got =
                        if let session {
                            try session.receive(into: &room)
                        } else {
                            try socket.receive(into: &room)
                        }
                    return got ?? 0
                }
                received = got
            } catch {
                throw lost(error)
            }
            silent = received == nil ? try bear(silenceSince: silent, api) : nil
            guard received != 0 else {
                throw .connectionLost(address: address.description, reason: whyClosed)
            }
        }
    }

    private var whyClosed: String {
        if isWaiting {
            "the node serves no clients while it waits for its cluster; its log says for whom"
        } else if offered.isEmpty, session == nil {
            "the broker closed it at once; the listener may require TLS, or have too many connections"
        } else {
            "the broker closed it"
        }
    }
}
