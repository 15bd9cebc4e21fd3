import EventLoop
import Security
import Syscalls

/// Opens a connection to another node: it dials, checks who answers, agrees on versions, and logs in.
///
/// Then it only passes frames on to its ``PeerConnection``, and knows how long the login and the address hold.
final class PeerSession {
    enum Event {
        /// Requests may be sent from now on.
        case opened
        case response(PeerFrame)
        /// The owner must call ``close()``.
        case failed(PeerFailure)
    }

    private enum Phase {
        case connecting
        case negotiating(PeerVersions.Negotiation)
        case awaitingTicket
        case loggingIn(PeerLogin, PeerVersions)
        case open(PeerVersions)
        case closed
    }

    /// Is told what happens, on the loop's thread.
    var notify: (Event) -> Void = { _ in }

    let addresses: [PeerAddress]
    let security: ConnectionSecurity
    private(set) var socket: PeerSocket?
    /// The number of the last request on the socket, whoever has sent it.
    var lastCorrelationID: Int32 = 0
    /// When the login is about to end (KIP-368).
    private(set) var loginEnd: Instant = .distantFuture
    private let context: PeerContext
    private let check: PeerCheck
    private var phase: Phase = .connecting
    private var dial: PeerDial?
    /// The name that has led to a node which did not confirm its id, and when that name is resolved again.
    private var unconfirmed: (name: PeerAddress, address: SocketAddress, due: Instant)?

    /// How often the name of an unconfirmed node is resolved again, to notice that it has moved.
    private static let resolveAgainMs: Int64 = 2_000

    init(_ key: ConnectionKey, to addresses: [PeerAddress], _ context: PeerContext) {
        self.addresses = addresses
        self.context = context
        check = PeerCheck(of: key.end, clusterID: context.settings.clusterID)
        security = ConnectionSecurity(context.settings.security, for: key.purpose)
    }

    /// What the node offers; nil unless the session is open.
    var versions: PeerVersions? {
        if case .open(let versions) = phase { versions } else { nil }
    }

    var isClosed: Bool { if case .closed = phase { true } else { false } }

    func connect() {
        let dial: PeerDial = PeerDial(
            addresses, on: context.loop, names: context.names, security: security
        ) { [weak self] result in
            switch result {
            case .success(let socket): self?.begin(with: socket)
            case .failure(let failure): self?.fail(failure)
            }
        }
        self.dial = dial
        dial.start()
    }

    func close() {
        phase = .closed
        dial?.cancel()
        socket?.close()
    }

    private func fail(_ failure: PeerFailure) { notify(.failed(failure)) }

    private func begin(with socket: PeerSocket) {
        self.socket = socket
        guard !security.lacksTLS else { return fail(.disconnected) }
        socket.notify = { [weak self] event in
            switch event {
            case .connected: break
            case .frame(let frame): self?.receive(frame)
            case .closed, .notSecure: self?.fail(.disconnected)
            case .malformed: self?.fail(.malformed)
            }
        }
        ask(PeerVersions.Negotiation(check))
    }

    private func receive(_ frame: PeerFrame) {
        switch phase {
        case .open: notify(.response(frame))
        case .negotiating(let negotiation) where frame.correlationID == lastCorrelationID:
            negotiate(negotiation, frame)
        case .loggingIn(let login, let versions) where frame.correlationID == lastCorrelationID:
            logIn(login, versions, frame)
        case .connecting, .negotiating, .awaitingTicket, .loggingIn, .closed: fail(.malformed)
        }
    }

    private func open(_ versions: PeerVersions) {
        phase = .open(versions)
        notify(.opened)
    }

    // MARK: Versions

    private func ask(_ negotiation: PeerVersions.Negotiation) {
        phase = .negotiating(negotiation)
        lastCorrelationID &+= 1
        socket?.send(
            negotiation.frame(correlationID: lastCorrelationID, clientID: context.settings.clientID)
        )
    }

    private func negotiate(_ negotiation: PeerVersions.Negotiation, _ frame: PeerFrame) {
        switch negotiation.read(frame) {
        case .versions(_, .wrong(let failure)):
            socket?.close()
            phase = .connecting
            dial?.skip(failure)
        case .versions(let versions, let verdict):
            if verdict == .unknown, let (name, address) = dial?.resolution {
                let due: Instant = context.loop.now.advanced(byMilliseconds: Self.resolveAgainMs)
                unconfirmed = (name, address, due)
            }
            let host: String = dial?.host?.host ?? ""
            dial = nil
            if let login = security.login {
                begin(login, at: host, versions)
            } else {
                open(versions)
            }
        case .askAgain(let next): ask(next)
        case .failed(let failure): fail(failure)
        }
    }

    /// Whether a name has led to a node that did not confirm its id.
    var isUnconfirmed: Bool { unconfirmed != nil }

    /// Ends a session with a node that did not confirm its id, if the name stands for other addresses now.
    func resolveAgainIfDue() {
        guard let (name, address, due) = unconfirmed, due <= context.loop.now else { return }
        unconfirmed?.due = context.loop.now.advanced(byMilliseconds: Self.resolveAgainMs)
        context.names.resolve(name) { [weak self] found in
            if !found.isEmpty, !found.contains(address) { self?.fail(.disconnected) }
        }
    }

    // MARK: Login

    private func begin(_ login: SaslCredentials, at host: String, _ versions: PeerVersions) {
        guard !login.password.isEmpty || login.mechanism != .oauthBearer else {
            return failLogin("the identity provider has given no token")
        }
        guard let kerberos = login.kerberos else {
            let client: SaslClient = SaslClient(login, random: RandomBytes.bytes(24))
            return ask(PeerLogin(login.mechanism, client, versions), versions)
        }
        phase = .awaitingTicket
        context.tickets.begin(kerberos, at: host, now: context.loop.now) {
            [weak self, name, failed = security.loginFailed] begun in
            switch begun {
            case .success(let client):
                guard let self, case .awaitingTicket = phase else { return }
                ask(PeerLogin(.gssapi, client, versions), versions)
            case .failure(let error):
                // A silent KDC outlasts the connection.
                failed(name, error.reason)
                self?.fail(.disconnected)
            }
        }
    }

    private var name: String { addresses.map(\.description).joined(separator: ",") }

    private func ask(_ login: PeerLogin, _ versions: PeerVersions) {
        phase = .loggingIn(login, versions)
        lastCorrelationID &+= 1
        socket?.send(
            login.frame(correlationID: lastCorrelationID, clientID: context.settings.clientID))
    }

    private func logIn(_ login: PeerLogin, _ versions: PeerVersions, _ frame: PeerFrame) {
        var login: PeerLogin = login
        switch login.read(frame) {
        case .next: ask(login, versions)
        case .complete(let lifetimeMs):
            if lifetimeMs > 0 {
                loginEnd = context.loop.now.advanced(byMilliseconds: lifetimeMs / 5 * 4)
            }
            open(versions)
        case .failed(let reason):
            failLogin(reason)
        }
    }

    private func failLogin(_ reason: String) {
        security.loginFailed(name, reason)
        fail(.disconnected)
    }
}
