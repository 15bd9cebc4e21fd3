import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import KafkaProtocol
import SchemaService
import Security
import Syscalls
import TableReading
import Telemetry

/// One request while an endpoint works on it: its input, its Kafka client and its memory.
///
/// An endpoint reserves memory with ``hold(_:)`` before it builds something large, and the reservation ends with the
/// call. Only one thread at a time uses a call.
final class ApiCall {
    let request: RouteRequest
    /// The values of the parameters in the endpoint's path.
    let parameters: [String]
    /// A client that has the caller's principal at every node.
    let client: KafkaClient
    let broker: BrokerCore
    let log: Log
    private let access: ApiTransport
    private let memory: ApiMemory
    let workers: ApiWorkers
    /// The columns of topics, which all calls share.
    let columns: ColumnsCache
    let hashes: HashCache
    private(set) var heldBytes: Int = 0
    /// The parameters of the URL, and after ``takeFilterFromBody()`` the filter.
    private(set) var query: QueryParameters
    private var wasAbandoned: Bool = false
    private var nextCheck: Instant = .now()
    /// Whether the call goes on after its endpoint has returned.
    private(set) var isStream: Bool = false
    /// Whether the call may block; this is false on the listener's thread.
    var mayWait: Bool = true
    /// Returns whether the call may throw a ``LongPoll``; the listener has a limit for them.
    var beginPoll: () -> Bool = { false }
    /// Whether the call must be made again on a thread that may wait, whatever it has returned.
    private(set) var needsThread: Bool = false

    /// How long its caller must pause for what ``charge(read:)`` has counted.
    private(set) var pauseMs: Int64 = 0

    /// The producer of a stream's pieces.
    ///
    /// It is safe to send, because the listener asks for a piece only after it has got the previous one.
    private struct Pieces: @unchecked Sendable {
        let call: ApiCall
        let next: () -> [UInt8]?
    }

    init(
        _ request: RouteRequest, _ parameters: [String], _ client: KafkaClient,
        _ broker: BrokerCore, _ access: ApiTransport, _ memory: ApiMemory, _ workers: ApiWorkers,
        _ columns: ColumnsCache, _ hashes: HashCache, _ log: Log
    ) {
        self.request = request
        query = QueryParameters(request.query)
        self.parameters = parameters
        self.client = client
        self.broker = broker
        self.access = access
        self.memory = memory
        self.workers = workers
        self.columns = columns
        self.hashes = hashes
        self.log = log
        client.ownLayout = { [permissions = request.permissions] name in
            permissions.shows(.describe, onTopic: name)
                ? TopicLayout(of: name, in: broker.image) : nil
        }
    }

    deinit {
        memory.giveBack(heldBytes)
        if isStream { workers.endStream(of: request.principal) }
    }

    /// Gives back what the call has reserved, unless it goes on as a stream.
    func releaseMemory() { if !isStream { memory.giveBack(exchange(&heldBytes, with: 0)) } }

    var settings: AdminConfiguration { broker.configuration.admin }

    /// Whether the client has disconnected or the broker is stopping.
    var isAbandoned: Bool {
        let now = Instant.now()
        guard !wasAbandoned, nextCheck <= now else { return wasAbandoned }
        // Scans ask often and each check costs a system call, so the result is reused for 10 ms.
        nextCheck = now.advanced(byMilliseconds: 10)
        wasAbandoned = workers.isStopping || request.hasLeft()
        return wasAbandoned
    }

    /// Throws if the call is abandoned.
    func proceed() throws {
        guard isAbandoned else { return }
        throw workers.isStopping ? ApiError.stopping : ApiError.abandoned
    }

    /// Counts bytes that no Kafka request has carried against the caller's quota for fetches.
    func charge(read byteCount: Int) {
        let caller: QuotaClient = QuotaClient(
            user: request.principal.name, id: CallerDialer.clientID)
        guard let quota = broker.image.quotas.quota(.consumerByteRate, of: caller) else { return }
        pauseMs = Int64(access.charge(Double(byteCount), quota))
    }

    /// Returns whether the call may block; if not, it must return, and the router repeats it on a worker thread.
    func beginWaiting() -> Bool {
        needsThread = !mayWait
        return mayWait
    }

    /// Throws unless the call may block.
    func requireThread() throws {
        guard beginWaiting() else { throw ApiError.mustWait }
    }

    /// Waits for the answer of the registry to what `ask` starts; nil if none comes in time.
    func answerOfRegistry<Answer: Sendable>(
        _ ask: (RegistryService, @escaping @Sendable (Answer) -> Void) -> Void
    ) -> Answer? {
        broker.service(RegistryService.self)?.awaitAnswer(to: ask, unless: { isAbandoned })
    }

    /// Throws unless the caller may read a topic.
    func requireRead(of topic: String) throws { try require(.read, onTopic: topic) }

    /// Whether the caller wants no details of what has succeeded (RFC 7240).
    var prefersMinimalAnswer: Bool {
        request.headers.contains { $0.name == "prefer" && $0.value == "return=minimal" }
    }

    /// Throws unless the caller has a permission on a topic.
    func require(_ operation: AclOperation, onTopic topic: String) throws {
        guard !request.permissions.allows(operation, onTopic: topic) else { return }
        throw ClientError.refused(
            .topicAuthorizationFailed, subject: "topic \(topic)", message: nil)
    }

    /// Reserves more memory until the call ends; a negative number releases memory.
    func hold(_ byteCount: Int) throws {
        if byteCount > 0 {
            guard heldBytes + byteCount <= ApiMemory.smallBytes || beginWaiting() else {
                throw ApiError.mustWait
            }
            try memory.take(byteCount, beside: heldBytes)
        } else {
            memory.giveBack(-byteCount)
        }
        heldBytes += byteCount
    }

    /// Returns a streamed answer whose further pieces come from `next`.
    ///
    /// `next` may block until the call is abandoned, and returns nil to end the stream.
    func stream(type: String, _ first: [UInt8], next: @escaping () -> [UInt8]?) throws -> HttpAnswer
    {
        try workers.beginStream(of: request.principal)
        isStream = true
        let pieces = Pieces(call: self, next: next)
        var answer = HttpAnswer(200, type: type, first) { pieces.next() }
        answer.queue = workers.streams
        // Without this header nginx buffers the stream.
        answer.headers = [("X-Accel-Buffering", "no")]
        return answer
    }

    // MARK: The query and the body

    /// A random number that the parts of a streamed body share; nil for any other call.
    var streamNumber: Int? { request.parameters.first.flatMap { Int($0) } }

    /// Adds the body's member `filter` to the ``query``, for a read whose filter is too long for a URL.
    func takeFilterFromBody() throws {
        let filter: String = try BodyValue(body()).object(["filter"])["filter"].filter()
        query = QueryParameters(request.query + [("filter", filter)])
    }

    /// Parses the body as JSON, without rounding its numbers.
    func body() throws -> JSON {
        // An empty body is not taken for `{}`, which selects all partitions: a script's file may be missing.
        guard !request.body.isEmpty else {
            throw ApiError(400, "the body is missing; it must be JSON")
        }
        let text = try bodyText()
        do {
            return try JSON.read(text, numbers: .exact)
        } catch {
            throw ApiError(
                400, "the body is not JSON at line \(error.line), column \(error.column)",
                advice: "Send it in UTF-8, without compression.")
        }
    }

    /// Returns the body without a byte order mark, and reserves memory for parsing it.
    ///
    /// The estimate is two copies of the text and 80 bytes for each value. Commas and opening brackets give an upper
    /// bound for the number of values.
    func bodyText() throws -> [UInt8] {
        let values: Int = Self.countOfValues(in: request.body)
        try hold(2 * request.body.count + 80 * values)
        return request.body.starts(with: [0xef, 0xbb, 0xbf])
            ? Array(request.body[3...]) : request.body
    }

    /// Counts commas and opening brackets, eight bytes at a time; `[` and `{` differ in one bit.
    private static func countOfValues(in body: [UInt8]) -> Int {
        let text: RawSpan = unsafe body.span.bytes
        let (ones, low): (UInt64, UInt64) = (0x0101_0101_0101_0101, 0x7f7f_7f7f_7f7f_7f7f)
        @inline(always) func zeros(_ word: UInt64) -> UInt64 {
            ~(((word & low) &+ low) | word | low)
        }
        var count: UInt64 = 0
        for index in 0..<(body.count + 7) / 8 {
            let word: UInt64 = text.word(at: 8 * index)
            let marks: UInt64 =
                zeros(word ^ (ones &* 0x2c)) | zeros((word | (ones &* 0x20)) ^ (ones &* 0x7b))
            count &+= ((marks &>> 7) &* ones) &>> 56
        }
        return Int(count)
    }
}
