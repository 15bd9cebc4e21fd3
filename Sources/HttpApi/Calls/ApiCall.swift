import ClusterBroker
import Configuration
import Encoding
import KafkaClient
import KafkaProtocol
import Security
import Syscalls

/// A request at its endpoint, with the memory that it holds; one thread at a time works for it.
final class ApiCall {
    let request: RouteRequest
    /// The segments of the path that stand where the endpoint has braces.
    let parameters: [String]
    /// Acts as the caller, at every node.
    let client: KafkaClient
    let broker: BrokerCore
    private let memory: ApiMemory
    private let workers: ApiWorkers
    private var heldBytes: Int = 0
    private var wasAbandoned: Bool = false
    private var nextLook: Instant = .now()
    /// Whether the call goes on after its endpoint has returned.
    private(set) var isStream: Bool = false
    /// False on the listener's thread.
    var mayWait: Bool = true
    /// Whether the call must be made again on a thread that may wait, whatever it has returned.
    private(set) var needsThread: Bool = false

    /// The listener asks for one piece after the other, so no two threads have the function at a time.
    private struct Pieces: @unchecked Sendable {
        let call: ApiCall
        let next: () -> [UInt8]?
    }

    init(
        _ request: RouteRequest, _ parameters: [String], _ client: KafkaClient,
        _ broker: BrokerCore, _ memory: ApiMemory, _ workers: ApiWorkers
    ) {
        (self.request, self.parameters, self.client) = (request, parameters, client)
        (self.broker, self.memory, self.workers) = (broker, memory, workers)
    }

    deinit {
        memory.giveBack(heldBytes)
        if isStream { workers.endStream(of: request.principal) }
    }

    var settings: AdminConfiguration { broker.configuration.admin }

    /// Whether nobody waits for the answer any more.
    var isAbandoned: Bool {
        let now = Instant.now()
        guard !wasAbandoned, nextLook <= now else { return wasAbandoned }
        // Scans ask often, and a look costs a system call.
        nextLook = now.advanced(byMilliseconds: 10)
        wasAbandoned = workers.isStopping || request.hasLeft()
        return wasAbandoned
    }

    /// Whether the call may wait; if not, it is to end and be made again.
    func beginWaiting() -> Bool {
        needsThread = !mayWait
        return mayWait
    }

    /// Throws unless the caller may read a topic.
    func requireRead(of topic: String) throws {
        guard !request.rights.allows(.read, onTopic: topic) else { return }
        throw ClientError.refused(
            .topicAuthorizationFailed, subject: "topic \(topic)", message: nil)
    }

    /// Asks for further memory, until the call ends or gives it back with a negative number.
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

    /// An answer whose further pieces come from `next`, which may wait until the call is abandoned; nil ends it.
    func stream(type: String, _ first: [UInt8], next: @escaping () -> [UInt8]?) throws -> HttpAnswer
    {
        try workers.beginStream(of: request.principal)
        isStream = true
        let pieces = Pieces(call: self, next: next)
        var answer = HttpAnswer(200, type: type, first) { pieces.next() }
        answer.queue = workers.streams
        // Else nginx keeps the pieces back.
        answer.headers = [("X-Accel-Buffering", "no")]
        return answer
    }

    // MARK: The query and the body

    func text(_ name: String) -> String? { request.query.first { $0.name == name }?.value }

    func integer(_ name: String, in range: ClosedRange<Int64>) throws -> Int64? {
        guard let text = text(name) else { return nil }
        if let number = Int64(text), range.contains(number) { return number }
        throw ApiError(
            400,
            "the parameter \(name) must be a whole number from \(range.lowerBound) to \(range.upperBound)"
        )
    }

    /// A name without a value is true.
    func flag(_ name: String) throws -> Bool {
        switch text(name)?.lowercased() {
        case nil, "false": false
        case "", "true": true
        default: throw ApiError(400, "the parameter \(name) must be true or false")
        }
    }

    /// The body, in which numbers keep their digits.
    func body() throws -> JSON {
        // `{}` chooses all partitions, and a file that was not found must not do that.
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

    /// The body without a byte order mark; it asks for the memory that a tree of its values needs.
    func bodyText() throws -> [UInt8] {
        let values = request.body.count {
            $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: "[") || $0 == UInt8(ascii: "{")
        }
        try hold(2 * request.body.count + 80 * values)
        return request.body.starts(with: [0xef, 0xbb, 0xbf])
            ? Array(request.body[3...]) : request.body
    }
}
