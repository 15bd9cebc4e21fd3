import Security
internal import Syscalls
internal import TLS

/// A connection that was accepted: on its way to its loop, and then served there.
///
/// Its socket is closed when nobody holds it any more.
final class ClientSocket: Sendable {
    let socket: Socket
    let peer: SocketAddress
    /// The listener's name, such as `PLAINTEXT`.
    let listener: String
    /// The certificates for the connection; nil without TLS.
    let tls: TLSContext?
    /// The broker to which it is relayed, if it has come to a relay port.
    let relayTarget: Int32?
    /// For a connection from inside the process: whom it acts for, and the address that it seems to have reached.
    let inside: (principal: Principal, address: SocketAddress)?

    init(
        _ descriptor: consuming FileDescriptor, peer: SocketAddress, listener: String,
        tls: TLSContext? = nil, relayTarget: Int32? = nil,
        inside: (principal: Principal, address: SocketAddress)? = nil
    ) {
        self.inside = inside
        socket = Socket(descriptor)
        self.peer = peer
        self.listener = listener
        self.tls = tls
        self.relayTarget = relayTarget
    }

    /// Whether the client is on the machine that the broker runs on.
    var isLocal: Bool {
        peer.ip.isLoopback || peer.ip == (try? socket.localAddress().ip)
    }
}
