internal import Configuration
internal import EventLoop
internal import KafkaGateway
internal import Security
internal import Syscalls
internal import TLS

/// Securing: on a listener with TLS a connection begins with a handshake. Afterwards its session encrypts all that is
/// written, and decrypts all that is read.
extension ClientConnection {
    /// How long a handshake may take, if `connections.max.idle.ms` does not say less.
    private static let handshakeMs: Int64 = 10_000

    /// A fatal alert: the protocol version is wrong (RFC 8446, section 6).
    private static let alert: [UInt8] = [21, 3, 3, 0, 2, 2, 70]

    /// Waits for the client's first bytes.
    func beginHandshake(_ tls: TLSContext) {
        let idle = loop.shared.limits.idleMs
        let longest = idle > 0 ? min(idle, Self.handshakeMs) : Self.handshakeMs
        let end = loop.events.now.advanced(byMilliseconds: longest)
        handshakeTimer = loop.events.schedule(at: end) { [weak self] in
            self?.failHandshake("it took longer than \(longest) ms")
        }
    }

    /// Takes the handshake as far as it goes, and serves the client when it is complete.
    func handshake() {
        if session == nil, let tls = client.tls {
            guard hasWholeHello else { return }
            session = TLSSession(accepting: client.socket, tls)
            if loop.context.configuration.connections.usesKernelTLS { session?.offerToKernel() }
        }
        guard let session else { return failHandshake("OpenSSL has no memory") }
        do throws(TLSFailure) {
            switch try session.handshake() {
            case .waitToRead: setInterest([.reading, .peerClosed])
            case .waitToWrite: setInterest([.writing, .peerClosed])
            case .complete: endHandshake(session)
            }
        } catch {
            // OpenSSL sends nothing to a plaintext client, so this alert tells it what is wrong.
            if error.advice == .plain { _ = try? client.socket.send(unsafe Self.alert.span.bytes) }
            failHandshake(error.sentence)
        }
    }

    /// Whether the whole ClientHello has arrived; until then no TLS session is allocated.
    private var hasWholeHello: Bool {
        let head = client.socket.peek(5)
        // Record type 22 is a handshake. Anything else goes to OpenSSL at once, which rejects it.
        let needed =
            head.count < 5
            ? 5 : head[0] == 22 ? min(5 + Int(head[3]) << 8 + Int(head[4]), 16 << 10) : 0
        guard needed > awaitedHello else {
            client.socket.setLowWater(1)
            return true
        }
        awaitedHello = needed
        client.socket.setLowWater(Int32(needed))
        return false
    }

    private func endHandshake(_ session: TLSSession) {
        if let subject = session.peerSubject {
            let name = DistinguishedName(der: subject)?.description ?? ""
            guard let principal = client.tls?.principals.name(for: name) else {
                return failHandshake("no rule of ssl.principal.mapping.rules applies to \(name)")
            }
            info.principal = Principal(name: principal)
        }
        if let handshakeTimer { loop.events.cancel(handshakeTimer) }
        handshakeTimer = nil
        awaitLogin()
        lastActive = loop.events.now
        setInterest([.reading, .peerClosed])
        // The first request may have come together with the end of the handshake.
        ready(for: .reading)
    }

    /// Closes the connection of a SASL listener unless its client logs in in time; requests do not prolong that.
    func awaitLogin() {
        guard let login = info.login else { return }
        let longest = loop.context.configuration.connections.loginTimeoutMs
        let end = loop.events.now.advanced(byMilliseconds: longest)
        loginTimer = loop.events.schedule(at: end) { [weak self] in
            self?.loginTimer = nil
            guard !login.hasSession else { return }
            self?.close(because: .login, detail: "the client did not log in within \(longest) ms")
        }
    }

    private func failHandshake(_ reason: String) { close(because: .handshake, detail: reason) }

    /// Reads on in the next turn if the session holds bytes: epoll does not report them.
    func readSoon(_ session: TLSSession) {
        guard session.holdsMore, mayRead, !isReadingSoon, handshakeTimer == nil else { return }
        isReadingSoon = true
        let next = Instant(nanoseconds: loop.events.now.nanoseconds + 1)
        loop.events.schedule(at: next) { [weak self] in
            guard let self, !self.isClosed else { return }
            self.isReadingSoon = false
            self.receive()
            self.proceed()
        }
    }
}

extension GatewayLoop {
    /// Closes the connections that a starting node took before it had read the changed settings of their listener.
    ///
    /// They may lack a certificate that those settings demand.
    func closeConnections(securedBy old: BrokerConfiguration) {
        for listener in old.listeners + old.controllerListeners
        where (try? old.tls(of: listener)) != (try? context.configuration.tls(of: listener)) {
            for connection in connections.values where connection.client.listener == listener.name {
                connection.close(because: .tlsSettings)
            }
        }
    }
}
