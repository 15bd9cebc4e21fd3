import EventLoop
import Syscalls

/// A connection to another node, with the requests that wait for it or for their responses.
///
/// It belongs to the thread of ``Peers``. It is used until it is closed, and never connects again. Its ``PeerSession``
/// opens it.
final class PeerConnection {
    private let key: ConnectionKey
    private let context: PeerContext
    private let session: PeerSession
    private let timer: PeerTimer
    private let closed: (PeerConnection) -> Void
    /// The requests that wait for the session to open.
    private var waiting: [(request: PeerRequest, deadline: Instant)] = []
    /// The requests that were sent and have no response yet, the oldest first.
    private var sent: [PeerRequest.Sent] = []
    /// Set while the connection has no requests and is not lent: when it is closed.
    private var idleEnd: Instant?
    /// Set while the connection is a ``LentConnection``: when it is taken back.
    private var loanEnd: Instant?

    /// A connection without requests is closed after this time, before Kafka's brokers would close it.
    private static let idleMs: Int64 = 4 * 60_000

    /// Prepares a connection; `closed` is called once.
    init(
        _ key: ConnectionKey, to addresses: [PeerAddress], _ context: PeerContext,
        closed: @escaping (PeerConnection) -> Void
    ) {
        self.key = key
        self.context = context
        self.closed = closed
        session = PeerSession(key, to: addresses, context)
        timer = PeerTimer(on: context.loop)
        timer.action = { [weak self] in self?.timeIsUp() }
        session.notify = { [weak self] event in
            switch event {
            case .opened: self?.sendWaiting()
            case .response(let frame): self?.receive(frame)
            case .failed(let failure): self?.close(failure)
            }
        }
    }

    var addresses: [PeerAddress] { session.addresses }

    private var now: Instant { context.loop.now }

    func connect() { session.connect() }

    /// Ends all requests with this failure.
    func close(_ failure: PeerFailure) {
        guard !session.isClosed else { return }
        takeBack()
        session.close()
        timer.cancel()
        closed(self)
        for request in exchange(&sent, with: []) { request.completion.fail(failure) }
        failWaiting(failure)
    }

    // MARK: Requests

    /// Whether a request was sent that has no response yet.
    var isAwaitingResponse: Bool { !sent.isEmpty }

    /// Whether the login is about to end, and no request would be lost with the connection.
    var needsNewLogin: Bool { session.loginEnd <= now && isIdle }

    private var isIdle: Bool { sent.isEmpty && waiting.isEmpty }

    /// Sends a request as soon as there is a connection; ``takeBack()`` comes first.
    func send(_ request: PeerRequest) {
        let deadline: Instant = now.advanced(byMilliseconds: request.timeoutMs)
        idleEnd = nil
        timer.fire(by: deadline)
        waiting.append((request, deadline))
        sendWaiting()
        session.resolveAgainIfDue()
    }

    /// Ends the requests that were not sent yet.
    func failWaiting(_ failure: PeerFailure) {
        guard !waiting.isEmpty else { return }
        for (request, _) in exchange(&waiting, with: []) { request.completion.fail(failure) }
    }

    private func sendWaiting() {
        while let versions = session.versions, !waiting.isEmpty {
            let (request, deadline): (PeerRequest, Instant) = waiting.removeFirst()
            guard let version = request.version(among: versions) else {
                request.completion.fail(.unsupported)
                continue
            }
            session.lastCorrelationID &+= 1
            let next: PeerRequest.Sent = .init(
                completion: request.completion, correlationID: session.lastCorrelationID,
                version: version, deadline: deadline)
            sent.append(next)
            session.socket?.send { output in
                request.write(as: next, clientID: context.settings.clientID, to: &output)
            }
        }
        restIfIdle()
    }

    private func receive(_ frame: PeerFrame) {
        takeBack()
        guard let first = sent.first, frame.correlationID == first.correlationID else {
            return close(.malformed)
        }
        sent.removeFirst()
        // The loan begins first, because the completion may cause the next request at once, on any thread.
        if !lend() { restIfIdle() }
        if !first.completion.succeed(frame, version: first.version) { close(.malformed) }
    }

    // MARK: Lending

    /// Lets another thread send the next request, unless that may need a new login or a lookup of the name.
    private func lend() -> Bool {
        let end: Instant = now.advanced(byMilliseconds: LentConnection.maxMs)
        guard key.purpose.isLent, isIdle, !session.isUnconfirmed, end < session.loginEnd,
            let versions = session.versions, let socket = session.socket?.lendable
        else { return false }
        loanEnd = end
        timer.reset(to: end)
        let lent: LentConnection = LentConnection(
            socket, to: addresses, versions: versions,
            correlationID: session.lastCorrelationID &+ 1)
        context.inbox.lend(lent, as: key)
        return true
    }

    /// Ends a loan, and takes over the request that was sent during it.
    func takeBack() {
        guard loanEnd.take() != nil, let taken = context.inbox.takeBack(key) else { return }
        session.lastCorrelationID = taken.correlationID
        sent.append(taken)
        timer.fire(by: taken.deadline)
    }

    /// Sends the end of the request that another thread has begun.
    func send(_ bytes: [UInt8], leftOverOn lent: SharedSocket) {
        session.socket?.send(bytes, leftOverOn: lent)
    }

    // MARK: Time

    private func restIfIdle() {
        guard isIdle, idleEnd == nil, session.versions != nil else { return }
        let end: Instant = now.advanced(byMilliseconds: session.security.isBrief ? 1 : Self.idleMs)
        idleEnd = end
        // An earlier time stays, or the next request would have to move the timer back.
        timer.fire(by: end)
    }

    /// Ends the loan, the rest and the requests that have taken too long.
    ///
    /// If one of these requests was sent, the connection is closed too: its response could still come, and the
    /// other side may be gone.
    private func timeIsUp() {
        if let loanEnd, loanEnd <= now {
            takeBack()
            restIfIdle()
        }
        let unanswered: [PeerRequest.Sent] = sent.filter { $0.deadline <= now }
        let unsent: [PeerRequest] = waiting.filter { $0.deadline <= now }.map(\.request)
        sent.removeAll { $0.deadline <= now }
        waiting.removeAll { $0.deadline <= now }
        for request in unanswered { request.completion.fail(.timedOut) }
        for request in unsent { request.completion.fail(.timedOut) }
        guard unanswered.isEmpty, now < idleEnd ?? .distantFuture else {
            return close(.disconnected)
        }
        let deadlines: [Instant] = sent.map(\.deadline) + waiting.map(\.deadline)
        if let next = loanEnd ?? idleEnd ?? deadlines.min() { timer.fire(by: next) }
    }
}
