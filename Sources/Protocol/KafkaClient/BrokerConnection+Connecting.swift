import Syscalls
import TLS

extension BrokerConnection {
    /// Connects to the first address of the host that accepts a connection.
    static func connect(
        to address: BootstrapAddress, _ silence: IdleTimeout
    ) throws(ClientError) -> Socket {
        let candidates: [SocketAddress]
        do {
            candidates = try SocketAddress.resolve(address.host, port: address.port)
        } catch {
            throw .noSuchAddress(address.description, reason: error.reason)
        }
        var reason = "it has no address"
        for candidate in candidates {
            do {
                return try connect(to: candidate, silence)
            } catch {
                reason = error.description
            }
        }
        throw .notReachable(address: address.description, reason: reason)
    }

    /// Connects to the broker in which the client runs.
    static func connect(
        to address: BootstrapAddress, inside dialer: any BrokerDialer, _ silence: IdleTimeout
    ) throws(ClientError) -> Socket {
        do throws(Errno) {
            let socket = try dialer.connectToOwn()
            try socket.setTimeout(milliseconds: silence.stepMs)
            return socket
        } catch {
            throw .notReachable(address: address.description, reason: error.description)
        }
    }

    /// Connects in up to two attempts.
    ///
    /// The first times out when the wait is due to be reported to the user. The second gets the remaining time.
    private static func connect(
        to address: SocketAddress, _ silence: IdleTimeout
    ) throws(Errno) -> Socket {
        let begin = Instant.now()
        var maxMs = Wait.timeoutMs
        while true {
            let remainingMs = max(silence.remainingMs(since: begin), Int64(silence.stepMs))
            do throws(Errno) {
                let socket = try Socket.connected(
                    to: address, timeoutMs: Int32(min(remainingMs, maxMs)))
                try socket.setTimeout(milliseconds: silence.stepMs)
                return socket
            } catch {
                guard error == .timedOut, remainingMs > maxMs,
                    silence.goesOn(since: begin, for: "\(address) to accept the connection")
                else { throw error }
                maxMs = .max
            }
        }
    }

    /// Completes the TLS handshake; nil if the client uses no TLS.
    static func secure(
        _ socket: borrowing Socket, to address: BootstrapAddress, _ security: ClientSecurity,
        _ silence: IdleTimeout
    ) throws(ClientError) -> TLSSession? {
        guard let tls = security.tls else { return nil }
        guard let session = TLSSession(connecting: socket, to: address.host, tls) else {
            throw .notSecure(
                address: address.description, reason: "OpenSSL refuses the host name", nil)
        }
        let begin = Instant.now()
        do throws(TLSFailure) {
            repeat {
                if try session.handshake() == .complete { return session }
            } while silence.goesOn(since: begin, for: "\(address) to complete the TLS handshake")
        } catch {
            throw .notSecure(
                address: address.description, reason: error.sentence, error.advice)
        }
        throw .notSecure(
            address: address.description, reason: "the TLS handshake was not completed in time",
            .plain)
    }

    /// What the certificate of a listener with TLS says.
    package struct Certificate: Sendable {
        /// In seconds since 1970.
        package let expiry: Int64
        package let hosts: [String]
        /// The version of TLS.
        package let version: String
    }

    /// Completes a TLS handshake, and reads the broker's certificate.
    package static func certificate(
        of address: BootstrapAddress, security: ClientSecurity, timeoutMs: Int32, wait: Wait? = nil
    ) throws(ClientError) -> Certificate {
        let silence = IdleTimeout(timeoutMs: timeoutMs) { wait }
        let socket = try connect(to: address, silence)
        guard let session = try secure(socket, to: address, security, silence) else {
            throw .notSecure(address: address.description, reason: "TLS is off", nil)
        }
        defer { session.end() }
        return Certificate(
            expiry: session.peerExpiry ?? 0, hosts: session.peerHosts, version: session.version)
    }
}
