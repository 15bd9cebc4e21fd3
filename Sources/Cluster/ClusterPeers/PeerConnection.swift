import EventLoop
import Security
import Syscalls

/// A connection to another node, with the requests that wait for it or for their responses.
///
/// It belongs to the thread of ``Peers``. It is used until it is closed, and never connects again.
final class PeerConnection {
    private enum Phase {
        case connecting
        case negotiating(PeerVersions.Negotiation)
        case awaitingTicket
        case loggingIn(PeerLogin, PeerVersions)
        case ready(PeerVersions)
        case closed
    }

    private struct Pending {
        let request: PeerRequest
        let deadline: Instant
        let timer: Timers<() -> Void>.Token
        var correlationID: Int32 = 0
        var version: Int16 = 0
    }

    let addresses: [PeerAddress]
    private let key: ConnectionKey
    private let loop: EventLoop
    private let inbox: PeerInbox
    private let names: PeerNames
    private let tickets: PeerTickets
    private let clientID: String
    private let check: PeerCheck
    private let security: ConnectionSecurity
    /// When the login is about to end (KIP-368).
    private var sessionEnd: Instant?
    private let closed: (PeerConnection) -> Void
    private var phase = Phase.connecting
    private var dial: PeerDial?
    private var socket: PeerSocket?
    private var waiting: [Pending] = []
    /// The requests that were sent and have no response yet, the oldest first.
    private var sent: [Pending] = []
    private var lastCorrelationID: Int32 = 0
    private var idleTimer: Timers<() -> Void>.Token?
    /// Set while the connection is a ``LentConnection``: the timer that takes it back.
    private var loanTimer: Timers<() -> Void>.Token?
    /// The name that has led to a node which did not confirm its id, and when that name is resolved again.
    private var unconfirmed: (name: PeerAddress, address: SocketAddress, due: Instant)?

    /// A connection without requests is closed after this time, before Kafka's brokers would close it.
    private static let idleMs: Int64 = 4 * 60_000
    /// How often the name of an unconfirmed node is resolved again, to notice that it has moved.
    private static let resolveAgainMs: Int64 = 2_000

    /// Prepares a connection; `closed` is called once.
    init(
        _ key: ConnectionKey, to addresses: [PeerAddress], on loop: EventLoop, inbox: PeerInbox,
        names: PeerNames, tickets: PeerTickets, clientID: String,
        check: PeerCheck, security: ConnectionSecurity, closed: @escaping (PeerConnection) -> Void
    ) {
        self.addresses = addresses
        self.key = key
        self.loop = loop
        self.inbox = inbox
        self.names = names
        self.tickets = tickets
        self.clientID = clientID
        self.check = check
        self.security = security
        self.closed = closed
    }

    func connect() {
        let dial = PeerDial(addresses, on: loop, names: names, security: security) {
            [weak self] result in
            switch result {
            case .success(let socket): self?.begin(with: socket)
            case .failure(let failure): self?.close(failure)
            }
        }
        self.dial = dial
        dial.start()
    }

    /// Ends all requests with this failure.
    func close(_ failure: PeerFailure) {
        if case .closed = phase { return }
        takeBack()
        phase = .closed
        dial?.cancel()
        socket?.close()
        if let idleTimer { loop.cancel(idleTimer) }
        closed(self)
        let pending = sent + waiting
        sent = []
        waiting = []
        for each in pending { fail(each, failure) }
    }

    // MARK: Versions

    private func begin(with socket: PeerSocket) {
        self.socket = socket
        guard !security.lacksTLS else { return close(.disconnected) }
        socket.notify = { [weak self] event in
            switch event {
            case .connected: break
            case .frame(let frame): self?.receive(frame)
            case .closed, .notSecure: self?.close(.disconnected)
            case .malformed: self?.close(.malformed)
            }
        }
        ask(PeerVersions.Negotiation(check))
    }

    private func ask(_ negotiation: PeerVersions.Negotiation) {
        phase = .negotiating(negotiation)
        lastCorrelationID &+= 1
        socket?.send(negotiation.frame(correlationID: lastCorrelationID, clientID: clientID))
    }

    private func negotiate(_ negotiation: PeerVersions.Negotiation, _ frame: PeerFrame) {
        guard frame.correlationID == lastCorrelationID else { return close(.malformed) }
        switch negotiation.read(frame) {
        case .versions(_, .wrong(let failure)):
            socket?.close()
            phase = .connecting
            dial?.skip(failure)
        case .versions(let versions, let verdict):
            if verdict == .unknown, let (name, address) = dial?.resolution {
                let due = loop.now.advanced(byMilliseconds: Self.resolveAgainMs)
                unconfirmed = (name, address, due)
            }
            let host = dial?.host?.host ?? ""
            dial = nil
            if let login = security.login {
                begin(login, at: host, versions)
            } else {
                open(versions)
            }
        case .askAgain(let next): ask(next)
        case .failed(let failure): close(failure)
        }
    }

    private func open(_ versions: PeerVersions) {
        phase = .ready(versions)
        sendWaiting()
        restIfIdle()
    }

    /// Closes a connection to a node that did not confirm its id, if the name stands for other addresses now.
    private func resolveAgainIfDue() {
        guard let (name, address, due) = unconfirmed, due <= loop.now else { return }
        unconfirmed?.due = loop.now.advanced(byMilliseconds: Self.resolveAgainMs)
        names.resolve(name) { [weak self] found in
            if !found.isEmpty, !found.contains(address) { self?.close(.disconnected) }
        }
    }

    // MARK: Login

    private func begin(_ login: SaslCredentials, at host: String, _ versions: PeerVersions) {
        guard !login.password.isEmpty || login.mechanism != .oauthBearer else {
            return failLogin("the identity provider has given no token")
        }
        guard let kerberos = login.kerberos else {
            let client = SaslClient(login, random: RandomBytes.bytes(24))
            return ask(PeerLogin(login.mechanism, client, versions), versions)
        }
        phase = .awaitingTicket
        let failed = security.loginFailed
        let name = name
        tickets.begin(kerberos, at: host, now: loop.now) { [weak self] begun in
            switch begun {
            case .success(let client):
                guard let self, case .awaitingTicket = phase else { return }
                ask(PeerLogin(.gssapi, client, versions), versions)
            case .failure(let error):
                // A silent KDC outlasts the connection.
                failed(name, error.reason)
                self?.close(.disconnected)
            }
        }
    }

    private var name: String { addresses.map(\.description).joined(separator: ",") }

    private func ask(_ login: PeerLogin, _ versions: PeerVersions) {
        phase = .loggingIn(login, versions)
        lastCorrelationID &+= 1
        socket?.send(login.frame(correlationID: lastCorrelationID, clientID: clientID))
    }

    private func logIn(_ login: PeerLogin, _ versions: PeerVersions, _ frame: PeerFrame) {
        guard frame.correlationID == lastCorrelationID else { return close(.malformed) }
        var login = login
        switch login.read(frame) {
        case .next: ask(login, versions)
        case .complete(let lifetimeMs):
            if lifetimeMs > 0 {
                sessionEnd = loop.now.advanced(byMilliseconds: lifetimeMs * 4 / 5)
            }
            open(versions)
        case .failed(let reason):
            failLogin(reason)
        }
    }

    private func failLogin(_ reason: String) {
        security.loginFailed(name, reason)
        close(.disconnected)
    }

    /// Whether the login is about to end, and no request would be lost with the connection.
    var needsNewLogin: Bool {
        sessionEnd.map { $0 <= loop.now } ?? false && sent.isEmpty && waiting.isEmpty
    }

    // MARK: Requests

    /// Whether a request was sent that has no response yet.
    var isAwaitingResponse: Bool { !sent.isEmpty }

    /// Sends a request as soon as there is a connection; ``takeBack()`` comes first.
    func send(_ request: PeerRequest) {
        if let idleTimer { loop.cancel(idleTimer) }
        idleTimer = nil
        waiting.append(timed(request, until: loop.now.advanced(byMilliseconds: request.timeoutMs)))
        sendWaiting()
        restIfIdle()
        resolveAgainIfDue()
    }

    private func timed(_ request: PeerRequest, until deadline: Instant) -> Pending {
        let timer: Timers<() -> Void>.Token = loop.schedule(at: deadline) { [weak self] in
            self?.expire()
        }
        return Pending(request: request, deadline: deadline, timer: timer)
    }

    /// Ends the requests that were not sent yet.
    func cancelWaiting() {
        let cancelled = waiting
        waiting = []
        for each in cancelled { fail(each, .disconnected) }
    }

    private func sendWaiting() {
        while case .ready(let versions) = phase, !waiting.isEmpty {
            var next = waiting.removeFirst()
            guard let version = next.request.version(offered: versions[next.request.apiKey]) else {
                fail(next, .unsupported)
                continue
            }
            lastCorrelationID &+= 1
            next.correlationID = lastCorrelationID
            next.version = version
            sent.append(next)
            socket?.send(next.request.frame(version, lastCorrelationID, clientID))
        }
    }

    private func receive(_ frame: PeerFrame) {
        if case .negotiating(let negotiation) = phase { return negotiate(negotiation, frame) }
        if case .loggingIn(let login, let versions) = phase {
            return logIn(login, versions, frame)
        }
        takeBack()
        guard let first = sent.first, frame.correlationID == first.correlationID else {
            return close(.malformed)
        }
        sent.removeFirst()
        loop.cancel(first.timer)
        guard first.request.succeed(frame, version: first.version) else { return close(.malformed) }
        if !lend() { restIfIdle() }
    }

    private func fail(_ pending: Pending, _ failure: PeerFailure) {
        loop.cancel(pending.timer)
        pending.request.fail(failure)
    }

    // MARK: Lending

    /// Lets another thread send the next request, unless that may need a new login or a lookup of the name.
    private func lend() -> Bool {
        let end: Instant = loop.now.advanced(byMilliseconds: LentConnection.maxMs)
        guard key.purpose.isLent, case .ready(let versions) = phase, sent.isEmpty, waiting.isEmpty,
            unconfirmed == nil, end < sessionEnd ?? .distantFuture, let socket = socket?.lendable
        else { return false }
        loanTimer = loop.schedule(at: end) { [weak self] in
            self?.takeBack()
            self?.restIfIdle()
        }
        let lent: LentConnection = LentConnection(
            socket, to: addresses, versions: versions, correlationID: lastCorrelationID &+ 1)
        inbox.lend(lent, as: key)
        return true
    }

    /// Ends a loan, and takes over the request that was sent during it.
    func takeBack() {
        guard let timer = loanTimer.take() else { return }
        loop.cancel(timer)
        guard let taken = inbox.takeBack(key) else { return }
        var pending: Pending = timed(taken.request, until: taken.deadline)
        lastCorrelationID &+= 1
        pending.correlationID = lastCorrelationID
        pending.version = taken.version
        sent.append(pending)
    }

    /// Sends the end of the request that another thread has begun.
    func send(_ bytes: [UInt8], leftOverOn lent: SharedSocket) {
        socket?.send(bytes, leftOverOn: lent)
    }

    // MARK: Time

    /// Ends the requests that have taken too long.
    ///
    /// If one of them was sent, the connection is closed too: its response could still come, and the
    /// other side may be gone.
    private func expire() {
        let overdue = (sent + waiting).filter { $0.deadline <= loop.now }
        let isBroken = sent.contains { $0.deadline <= loop.now }
        sent.removeAll { $0.deadline <= loop.now }
        waiting.removeAll { $0.deadline <= loop.now }
        for each in overdue { fail(each, .timedOut) }
        if isBroken { close(.disconnected) }
    }

    private func restIfIdle() {
        guard case .ready = phase, sent.isEmpty, waiting.isEmpty, idleTimer == nil else { return }
        let idleMs = security.isBrief ? 1 : Self.idleMs
        idleTimer = loop.schedule(at: loop.now.advanced(byMilliseconds: idleMs)) {
            [weak self] in self?.close(.disconnected)
        }
    }
}
