internal import Bytes
internal import ClusterMetadata
internal import EventLoop
internal import KafkaGateway
internal import KafkaProtocol
internal import Syscalls

/// A broker's end of a simulated connection: requests begin in the order in which they came, and replies leave in
/// that order (C-1).
///
/// A request that waits is asked again only when something has moved that it watches, or when its time is up. So a
/// missing wake-up shows as it does in a real loop.
final class ServedConnection {
    let info: ConnectionInfo
    private(set) var isClosed = false
    /// Whether it has appended something that is not written yet.
    var hasUnwritten = false
    private var closed: (() -> Void)?
    /// The requests that have not begun.
    private var received: [Request] = []
    /// Those that have begun and whose replies are not sent.
    private var owed: [Request] = []
    private var isClientGone: Bool { info.hasEnded }
    private var isStopping = false
    /// No request begins before this time: the client is throttled, or there was no memory.
    private var heldUntil: Instant?

    private final class Request {
        let apiKey: ApiKey
        let frame: [UInt8]
        let begun: () -> Void
        let send: (Reply) -> Void
        var waiting: (any Waiting)?
        var watched: [ObjectIdentifier] = []
        var deadline = Instant.distantFuture
        var isWoken = false
        var reply: Reply?

        init(
            _ apiKey: ApiKey, _ frame: [UInt8], begun: @escaping () -> Void,
            send: @escaping (Reply) -> Void
        ) {
            self.apiKey = apiKey
            self.frame = frame
            self.begun = begun
            self.send = send
        }

        func wait(_ waiting: any Waiting, in loop: LoopContext) {
            self.waiting = waiting
            watched = waiting.watched
            deadline = max(waiting.deadline, loop.earliestRetry)
        }
    }

    init(_ info: ConnectionInfo, closed: @escaping () -> Void) {
        self.info = info
        self.closed = closed
    }

    var hasRequests: Bool { !received.isEmpty || !owed.isEmpty }

    /// Whether ``serve(in:)`` may have something to do.
    var hasWork: Bool { !received.isEmpty || isClientGone || isStopping }

    /// When a request must be asked or begun.
    var deadline: Instant {
        owed.reduce((received.isEmpty ? nil : heldUntil) ?? .distantFuture) { min($0, $1.deadline) }
    }

    // MARK: The client

    /// Takes a request for the next turn; `begun` is called after its first step.
    func receive<Answer>(
        _ request: EncodedRequest<Answer>, begun: @escaping () -> Void = {},
        send: @escaping (Reply) -> Void
    ) {
        guard !isClosed, !isStopping else { return }
        received.append(Request(request.apiKey, request.frame, begun: begun, send: send))
    }

    /// The client has closed its end.
    ///
    /// What it sent before is still served.
    func noteEnd() { info.hasEnded = true }

    // MARK: A turn

    func noteMoves(where hasMoved: (ObjectIdentifier) -> Bool) {
        for request in owed {
            for (place, watched) in request.watched.enumerated() where hasMoved(watched) {
                request.waiting?.noteMove(of: place)
                request.isWoken = true
            }
        }
    }

    func askWaiting(in loop: LoopContext) {
        for request in owed where request.isWoken || request.deadline <= loop.now {
            finish(request, in: loop)
        }
    }

    /// Asks the requests that only their timers will wake at `time`, before the loop's clock has moved there.
    ///
    /// - Returns: the API and the errors of one that has answered, and so had missed its wake-up.
    func findUnwoken(dueAt time: Instant, in loop: LoopContext) -> String? {
        for request in owed where !request.isWoken && request.deadline <= time {
            guard loop.mailbox.isEmpty, let deadline = request.waiting?.deadline,
                deadline > loop.now
            else { continue }
            finish(request, in: loop)
            if let reply = request.reply { return "\(request.apiKey) \(reply.errors)" }
        }
        return nil
    }

    /// Begins no further request, and answers those that wait; those that wait for a disk only if `isLast`.
    func stop(isLast: Bool, in loop: LoopContext) {
        isStopping = true
        received = []
        answerNow(in: loop) { isLast || !$0.isAwaitedAtStop }
    }

    /// Begins the requests that may begin.
    func serve(in gateway: SimulatedGateway) {
        let loop = gateway.context
        if let end = heldUntil, end <= loop.now { heldUntil = nil }
        while !isClosed {
            if isClientGone { answerNow(in: loop) { !$0.isAwaitedAtStop } }
            guard let next = received.first, mayBegin(next, in: loop) else { return }
            if next.apiKey != .produce || loop.mustWriteAppends { gateway.writeAppends() }
            if !isClosed { begin(next, in: gateway) }
        }
    }

    /// Sends the replies up to the first request that waits.
    func sendReplies() {
        while let request = owed.first, let reply = request.reply {
            owed.removeFirst()
            request.send(reply)
        }
        if isClientGone || isStopping, !hasRequests { close() }
    }

    private func mayBegin(_ request: Request, in loop: LoopContext) -> Bool {
        guard heldUntil == nil, !loop.holds(request.apiKey, on: info) else { return false }
        guard let last = owed.last(where: { $0.waiting != nil }) else { return true }
        return request.apiKey.isPipelined(after: last.apiKey)
            && last.waiting?.allowsPipelining == true
    }

    private func begin(_ request: Request, in gateway: SimulatedGateway) {
        let loop = gateway.context
        let bytes = request.frame
        var buffer = ByteBuffer(capacity: bytes.count)
        unsafe buffer.append(bytes.span.bytes)
        var frame = buffer.mutableBytes
        let appends = loop.appends
        let outcome = loop.table.begin(&frame, in: loop, on: info)
        if loop.appends != appends { hasUnwritten = true }
        if case .later = outcome { return hold(for: 1, in: loop) }
        received.removeFirst()
        request.begun()
        switch outcome {
        case .reply(let reply):
            answer(request, with: reply, in: loop)
            owed.append(request)
        case .wait(let waiting):
            request.wait(waiting, in: loop)
            owed.append(request)
        case .silenceAndPause(let milliseconds): hold(for: milliseconds, in: loop)
        case .close:
            gateway.writeAppends()
            sendReplies()
            close()
        case .silence, .later, .forward: break
        }
    }

    private func finish(_ request: Request, in loop: LoopContext) {
        guard var waiting = request.waiting.take() else { return }
        request.isWoken = false
        let appends = loop.appends
        let reply: Reply? = loop.holds(request.apiKey, on: info) ? nil : waiting.finish(in: loop)
        if loop.appends != appends { hasUnwritten = true }
        _ = loop.memory.endWork()
        guard let reply else { return request.wait(waiting, in: loop) }
        answer(request, with: reply, in: loop)
    }

    private func answer(_ request: Request, with reply: Reply, in loop: LoopContext) {
        request.reply = reply
        request.watched = []
        request.deadline = .distantFuture
        if reply.throttleMs > 0 { hold(for: reply.throttleMs, in: loop) }
    }

    /// Answers requests that wait with what there is.
    private func answerNow(in loop: LoopContext, where isChosen: (any Waiting) -> Bool) {
        loop.endsWaits = true
        defer { loop.endsWaits = false }
        for request in owed where request.waiting.map(isChosen) == true {
            finish(request, in: loop)
        }
    }

    private func hold(for milliseconds: Int32, in loop: LoopContext) {
        let end = loop.now.advanced(byMilliseconds: Int64(milliseconds))
        heldUntil = max(heldUntil ?? end, end)
    }

    // MARK: The end

    /// Ends the connection and tells the client.
    func close() {
        let closed = closed
        discard()
        closed?()
    }

    /// Ends the connection without a word; nothing more comes of its requests.
    func discard() {
        for request in owed { request.waiting?.abandon() }
        isClosed = true
        closed = nil
        received = []
        owed = []
    }
}
