import ClusterBroker
import Syscalls

/// The connection of a ``DuplexStream``.
protocol DuplexSocket {
    /// Whether the client has sent more of the body, which is not read yet.
    var hasInput: Bool { get }
    /// Returns how many bytes were taken without waiting; nil if the connection is broken.
    func send(_ bytes: ArraySlice<UInt8>) -> Int?
}

/// Answers the JSON objects of a chunked body while it is still coming, as version 3 of Confluent's REST Proxy does.
///
/// The objects that have arrived become the body of an ``HttpExchange`` of their own, so the login, the permissions and all
/// limits apply to each, and a quiet stream holds no thread. Their answers are the chunks of one answer. It ends early
/// with one that is not 200, or that has the header `Connection`.
///
/// The library cannot answer before a body has ended. This type therefore writes the HTTP itself, and then closes the
/// connection. It is safe to send because only the thread of the socket uses it.
final class DuplexStream: @unchecked Sendable {
    enum Step {
        case more
        /// The connection is woken when the stream can go on.
        case later
        case close
    }

    private let route: HttpRoute
    private var request: RouteRequest
    private let capacity: HttpCapacity
    private let wake: @Sendable () -> Void
    private let admit: (RouteRequest) -> Admission
    private let reservation: HttpMemory.Reservation
    private var input: ObjectSplitter = ObjectSplitter()
    private var output: ArraySlice<UInt8> = []
    /// The exchange that is under way, and its body until it is admitted.
    private var part: (exchange: HttpExchange, body: [UInt8])?
    private var hasHead: Bool = false
    /// When the last chunk was made.
    private var ended: Instant?
    private var isAborted: Bool = false
    /// When the stream last began a part or held nothing.
    private var lastProgress: Instant = .now()

    /// Objects that wait in the socket share a part of this size, and so one sync.
    private static let partBytes: Int = 64 << 10
    /// How long an object may take to come, and answers to be taken.
    private static let stallMs: Int64 = 60_000
    /// How long the body is dropped after an early end; closing at once could destroy the answer on its way.
    private static let droppingMs: Int64 = 5000
    /// The library does not tell when the socket has room again, so sending is tried at this interval.
    private static let retryMs: Int = 10

    /// Returns nil unless the request is such a stream.
    init?(
        _ route: HttpRoute, _ request: RouteRequest, _ capacity: HttpCapacity,
        wake: @escaping @Sendable () -> Void, admit: @escaping (RouteRequest) -> Admission
    ) {
        guard route.path == "/v3", request.method == "POST",
            request.header("transfer-encoding")?.lowercased() == "chunked"
        else { return nil }
        self.route = route
        self.request = request
        self.capacity = capacity
        self.wake = wake
        self.admit = admit
        reservation = HttpMemory.Reservation(in: capacity.memory, for: .body)
        // By this number the route knows the parts of one stream.
        self.request.parameters = ["\(Int32.random(in: 0 ... .max))"]
    }

    /// Takes new bytes of the body, if there are any, and does all that needs no waiting.
    func take(_ piece: [UInt8], isLast: Bool, on socket: some DuplexSocket, now: Instant = .now())
        -> Step
    {
        if input.byteCount == 0, output.isEmpty { lastProgress = now }
        if ended == nil { input.add(piece) }
        work(isLast: isLast, expectsMore: !isLast && socket.hasInput, now: now)
        while !output.isEmpty {
            guard let count = socket.send(output) else { return .close }
            guard count > 0 else { break }
            output = count == output.count ? [] : output.dropFirst(count)
        }
        guard part == nil else { return .later }
        let limitMs = output.isEmpty ? Self.droppingMs : Self.stallMs
        guard !isAborted, now.milliseconds(since: ended ?? now) <= limitMs else { return .close }
        guard !output.isEmpty else { return isLast ? .close : .more }
        // Some clients read only when they have sent everything.
        guard isLast || !socket.hasInput else { return .more }
        let waits = capacity.stalls.start { [wake] _ in
            Thread.sleep(milliseconds: Self.retryMs)
            wake()
        }
        return waits ? .later : .close
    }

    /// Ends the answer with a refusal, unless it has ended.
    func end(with refusal: HttpAnswer) { add(refusal, now: .now()) }

    /// Makes the next step the last one, because the listener is stopping.
    func abort() {
        isAborted = true
        part?.exchange.abort()
        if let answer = part.take()?.exchange.answer() { add(answer, now: .now()) }
    }

    private func work(isLast: Bool, expectsMore: Bool, now: Instant) {
        while ended == nil {
            if let (exchange, body) = part {
                guard exchange.takesBody else { return }
                if !body.isEmpty { _ = exchange.receive(body) }
                part?.body = []
                guard let answer = exchange.answer() else { return }
                part = nil
                add(answer, now: now)
            } else if let refusal = excess(now: now) {
                add(refusal, now: now)
            } else {
                guard !expectsMore || input.byteCount >= Self.partBytes else { return }
                let body = input.take(withRest: isLast)
                guard !body.isEmpty || isLast else { return }
                guard !body.isEmpty || !hasHead else { return finish(now: now) }
                _ = reservation.resize(to: input.byteCount + output.count)
                part = (HttpExchange(route, request, admit(request), capacity, wake: wake), body)
                lastProgress = now
            }
        }
    }

    /// The refusal of a stream that holds too much, or for too long.
    private func excess(now: Instant) -> HttpAnswer? {
        let held = input.byteCount + output.count
        if let limit = route.maxBodyBytes, held > limit {
            return route.refusal(
                413, "a request and the unread answers have more than \(limit) bytes")
        }
        if now.milliseconds(since: lastProgress) > Self.stallMs {
            return route.refusal(408, "a request has not come whole, or the answers are not read")
        }
        return reservation.resize(to: held) ? nil : route.refusal(503, HttpMemory.shortage)
    }

    private func add(_ answer: HttpAnswer, now: Instant) {
        guard ended == nil else { return }
        let headers = answer.headers.filter { $0.name != "Connection" }
        if !hasHead {
            output += "HTTP/1.1 \(answer.status) \(answer.status == 200 ? "OK" : "Error")\r\n".utf8
            for (name, value) in headers { output += "\(name): \(value)\r\n".utf8 }
            output += "Content-Type: \(answer.type)\r\n".utf8
            output += "Transfer-Encoding: chunked\r\nConnection: close\r\n\r\n".utf8
            hasHead = true
        }
        output += "\(String(answer.body.count, radix: 16))\r\n".utf8
        output += answer.body
        output += "\r\n".utf8
        if answer.status != 200 || headers.count < answer.headers.count { finish(now: now) }
    }

    private func finish(now: Instant) {
        output += "0\r\n\r\n".utf8
        input = ObjectSplitter()
        ended = now
    }
}
